package io.jangada.embedded;

import io.jangada.embedded.internal.Memberships;
import io.jangada.embedded.internal.PeerUrls;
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

/**
 * The members of a cluster at one moment. It is immutable, and may be empty on a member that has
 * had no leader since its start.
 */
public final class Membership {
    private final SortedSet<Long> voters = new TreeSet<>();
    private final SortedSet<Long> learners = new TreeSet<>();
    private final SortedMap<Long, String> addresses = new TreeMap<>();

    /** Describes a configuration of the underlying {@code Node}. */
    public Membership(Members members) {
        Addresses urls = Memberships.addressesOf(members);
        for (ServerId member : members.all()) {
            (members.isVoter(member) ? voters : learners).add(member.value());
            if (urls.sockets().containsKey(member)) {
                String url = Objects.requireNonNull(urls.urls().get(member)).getFirst();
                addresses.put(member.value(), PeerUrls.toAddress(url));
            }
        }
    }

    /** Returns the ids of the members that vote. */
    public SortedSet<Long> voters() {
        return Collections.unmodifiableSortedSet(voters);
    }

    /** Returns the ids of the members that receive the log without voting. */
    public SortedSet<Long> learners() {
        return Collections.unmodifiableSortedSet(learners);
    }

    /** Returns the {@code host:port} of each voter and learner. */
    public SortedMap<Long, String> addresses() {
        return Collections.unmodifiableSortedMap(addresses);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Membership that
                && voters.equals(that.voters)
                && learners.equals(that.learners)
                && addresses.equals(that.addresses);
    }

    @Override
    public int hashCode() {
        return Objects.hash(voters, learners, addresses);
    }

    @Override
    public String toString() {
        return "Membership[voters=%s, learners=%s, addresses=%s]"
                .formatted(voters, learners, addresses);
    }
}
