package io.jangada.server.etcd.state;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Derives member and cluster IDs in the same way as etcd. */
public final class EtcdIds {
    private EtcdIds() {}

    /** The first 8 bytes of the SHA-1 of {@code seed}. */
    public static long of(byte[] seed) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(seed)).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
