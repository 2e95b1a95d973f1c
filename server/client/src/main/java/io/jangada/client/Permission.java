package io.jangada.client;

/** The access that a role has to a range of keys. */
public record Permission(Range range, Type type) {
    /** The kind of access. */
    public enum Type {
        READ,
        WRITE,
        READWRITE
    }
}
