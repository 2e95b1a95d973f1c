package io.jangada.server.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.jangada.api.mvccpb.KeyValue;
import io.jangada.kv.Key;

/**
 * Converts keys and pairs to protobuf's types. Keys and values are immutable, so they are wrapped
 * instead of copied. Protobuf can wrap only their arrays: it copies a read-only buffer.
 */
public final class ResponseMapper {
    private ResponseMapper() {}

    public static KeyValue keyValue(io.jangada.kv.KeyValue kv) {
        return KeyValue.newBuilder()
                .setKey(bytes(kv.key()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setValue(UnsafeByteOperations.unsafeWrap(kv.value().array()))
                .setLease(kv.lease())
                .build();
    }

    public static ByteString bytes(Key key) {
        return UnsafeByteOperations.unsafeWrap(key.array());
    }
}
