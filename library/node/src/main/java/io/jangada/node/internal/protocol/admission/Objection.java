package io.jangada.node.internal.protocol.admission;

/** A peer's evidence that an empty data directory must not take part in its cluster. */
public enum Objection {
    /** The peer knows this member with another directory, or as removed. */
    RAN_BEFORE,
    /** A server with the data of another cluster answers at the peer's address. */
    OTHER_CLUSTER;

    /** The byte that the file {@code boots} stores. */
    byte code() {
        return (byte) (this == RAN_BEFORE ? 1 : 2);
    }

    static Objection ofCode(byte code) {
        return code == RAN_BEFORE.code() ? RAN_BEFORE : OTHER_CLUSTER;
    }
}
