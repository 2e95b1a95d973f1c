package io.jangada.server.etcd.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;

import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.database.Commands;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Writes the log entry of an anonymous put straight from its request, with the bytes of {@link
 * Commands#encode}. The entry's numbers and lengths are protobuf's varints.
 */
final class PutEntry {
    /** Every engine has memory for keys of this length; see {@link StorageEngine#keyBytesMax}. */
    private static final int KEY_BYTES_MAX = 1 << 10;

    /** The format's version, the command's type and its flags. */
    private static final int FIXED_BYTES = 3;

    private static final byte VERSION = 1;
    private static final byte PUT = 1;
    private static final byte PREV_KV = 1;

    private PutEntry() {}

    /** Returns null if the put has to be validated as a command. */
    static @Nullable Bytes tryEncode(PutRequest put, long quotaBytes) {
        ByteString key = put.getKey();
        if (key.isEmpty()
                || key.size() > KEY_BYTES_MAX
                || put.getIgnoreValue()
                || put.getIgnoreLease()) {
            return null;
        }
        byte[] entry =
                new byte
                        [FIXED_BYTES
                                + CodedOutputStream.computeUInt64SizeNoTag(quotaBytes)
                                + CodedOutputStream.computeBytesSizeNoTag(key)
                                + CodedOutputStream.computeBytesSizeNoTag(put.getValue())
                                + CodedOutputStream.computeSInt64SizeNoTag(put.getLease())];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(entry);
            out.write(VERSION);
            out.write(PUT);
            out.writeUInt64NoTag(quotaBytes);
            out.write(put.getPrevKv() ? PREV_KV : 0);
            out.writeBytesNoTag(key);
            out.writeBytesNoTag(put.getValue());
            out.writeSInt64NoTag(put.getLease());
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "the entry is longer than its computed size", impossible);
        }
        return Bytes.owned(entry);
    }
}
