package io.jangada.kv.auth;

import io.jangada.kv.KeyRange;

/** A role's permission to read or write a key range. */
public record Permission(KeyRange keyRange, Type type) {
    /** The kind of access, in the order of the etcd API's enum numbers. */
    public enum Type {
        READ,
        WRITE,
        READWRITE;

        boolean reads() {
            return this != WRITE;
        }

        boolean writes() {
            return this != READ;
        }
    }
}
