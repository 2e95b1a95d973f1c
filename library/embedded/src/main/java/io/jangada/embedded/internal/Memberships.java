package io.jangada.embedded.internal;

import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.transport.Addresses;

/** Translates the node's {@link Members} for the API. */
public final class Memberships {
    private Memberships() {}

    /** Only a change made through {@code RaftNode.node} can store addresses in another format. */
    public static Addresses addressesOf(Members members) {
        try {
            return Addresses.of(members);
        } catch (Malformed foreign) {
            return Addresses.NONE;
        }
    }
}
