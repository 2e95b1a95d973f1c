package io.jangada.embedded;

import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;
import org.jspecify.annotations.Nullable;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Translates the node's {@link Members} for the API. */
final class Memberships {
    private Memberships() {}

    static Membership of(Members members) {
        return FacadeAccess.get().newMembership(members);
    }

    /** Only a change made through {@link RaftNode#node} can store addresses in another format. */
    static Addresses addressesOf(Members members) {
        try {
            return Addresses.of(members);
        } catch (Malformed foreign) {
            return Addresses.NONE;
        }
    }
}
