package io.jangada.raft;

import io.jangada.raft.internal.check.Check;

/**
 * The identity of a server, independent of its address. Ids are ordered as unsigned numbers only to
 * make iteration deterministic; the protocol never breaks a tie by id.
 *
 * @param value any 64-bit value except 0, which throws {@link IllegalStateException}
 */
public record ServerId(long value) implements Comparable<ServerId> {
    public ServerId {
        Check.that(value != 0, "a server id must not be 0");
    }

    @Override
    public int compareTo(ServerId other) {
        return Long.compareUnsigned(value, other.value);
    }

    // The generated methods go through method handles, which are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof ServerId id && id.value == value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }

    /** Returns the id in lowercase hexadecimal, as etcd prints member ids. */
    @Override
    public String toString() {
        return Long.toHexString(value);
    }
}
