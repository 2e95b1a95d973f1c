package io.jangada.backup.etcdfile;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

import io.jangada.kv.Key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Decodes the fields that etcd's buckets have in common. No method consumes its buffer, and each
 * throws {@link IllegalArgumentException} for malformed bytes.
 */
final class EtcdRecords {
    private EtcdRecords() {}

    static <T> T parse(Parser<T> parser, ByteBuffer bytes, String what) {
        try {
            return parser.parseFrom(bytes.slice());
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("the record of " + what + " is corrupt", malformed);
        }
    }

    static long number(ByteBuffer bytes, String what) {
        checkArgument(bytes.remaining() == Long.BYTES, "%s does not have 8 bytes", what);
        return bytes.slice().getLong();
    }

    static String ascii(ByteBuffer bytes) {
        return StandardCharsets.US_ASCII.decode(bytes.slice()).toString();
    }

    static Key key(ByteString bytes) {
        return Key.copyOf(bytes.asReadOnlyByteBuffer());
    }
}
