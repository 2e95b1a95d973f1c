package io.jangada.embedded.internal.group;

import io.jangada.embedded.Membership;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.member.Memberships;
import io.jangada.embedded.internal.membership.MembershipChange;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The rules by which a move changes a group's membership, which embedded/DESIGN.md explains. The
 * low bits of a member's id are its <em>slot</em>. A replica inherits the slot of the one that it
 * replaces, and a move never empties a slot.
 *
 * @param seen the configuration in which the move began
 * @param from the source's URL; empty to only add a replica
 */
record MovePlan(long group, Members seen, String from, String to) {
    private static final long SLOTS = 1 << 20;

    /** Null if the move only adds a replica, or is repeated after its end. */
    @Nullable ServerId source() {
        return memberAt(seen, from);
    }

    /** The member that the target host had when the move began. */
    @Nullable ServerId listed() {
        return memberAt(seen, to);
    }

    static @Nullable ServerId memberAt(Members members, String url) {
        long id = ReplicaMove.memberAt(Memberships.addressesOf(members), url);
        return id == 0 ? null : new ServerId(id);
    }

    static long slotOf(ServerId member) {
        return member.value() & (SLOTS - 1);
    }

    private static List<ServerId> inSlot(Members members, long slot) {
        return members.all().stream().filter(member -> slotOf(member) == slot).toList();
    }

    /** Whether the target's member already voted, and the source had left. */
    boolean isComplete() {
        ServerId listed = listed();
        return source() == null && listed != null && seen.isVoter(listed);
    }

    /** Returns the target of an unfinished move, or else the first that has no member. */
    static String chooseTarget(long group, Members members, String from, List<String> targets) {
        long slot = slotOf(Objects.requireNonNull(memberAt(members, from)));
        String free = null;
        for (String target : targets) {
            ServerId listed = memberAt(members, target);
            if (listed != null && slotOf(listed) == slot) {
                return target;
            }
            if (listed == null && free == null) {
                free = target;
            }
        }
        if (free == null) {
            throw GroupCoordinator.invalid(
                    group,
                    "already has a replica on each of the hosts %s; name another target"
                            .formatted(PeerUrls.toAddresses(targets)));
        }
        return free;
    }

    /** Throws unless the move can begin, or continues an earlier one. */
    void requirePossible() {
        ServerId source = source();
        ServerId listed = listed();
        if (source == null) {
            if (listed == null && !from.isEmpty()) {
                throw GroupCoordinator.invalid(
                        group, "has no replica on host " + PeerUrls.toAddress(from));
            }
            return;
        }
        List<ServerId> holders = inSlot(seen, slotOf(source));
        if (listed != null && !holders.contains(listed)) {
            throw GroupCoordinator.invalid(
                    group, "already has a replica on host " + PeerUrls.toAddress(to));
        }
        if (listed == null && holders.size() > 1) {
            Map<Long, String> addresses = new Membership(seen).addresses();
            throw GroupCoordinator.invalid(
                    group,
                    "has an unfinished move between the hosts %s; first move it from one of them to the other"
                            .formatted(
                                    holders.stream()
                                            .map(id -> addresses.get(id.value()))
                                            .toList()));
        }
    }

    /**
     * Returns the change that lists a new replica on the target. Its id is random, because no host
     * knows all the ids that were ever proposed.
     */
    MembershipChange.Join newJoin(LongSupplier random) {
        ServerId listed = listed();
        ServerId predecessor = listed != null ? listed : source();
        long slot = predecessor != null ? slotOf(predecessor) : freeSlot(random);
        // Below 2^53, so that it survives JSON, and above those of the founders.
        long id = ((random.getAsLong() >>> 32) + 1) * SLOTS + slot;
        return new MembershipChange.Join(new ServerId(id), List.of(to), listed);
    }

    private long freeSlot(LongSupplier random) {
        long slot = random.getAsLong() & (SLOTS - 1);
        while (!inSlot(seen, slot).isEmpty()) {
            slot = (slot + 1) % SLOTS;
        }
        return slot;
    }

    /**
     * The precondition of {@link #newJoin}. A learner that was promoted meanwhile is working, and
     * must stay.
     */
    void requireJoinable(ServerId target, Members current) {
        ServerId listed = listed();
        require(
                Objects.equals(listed, memberAt(current, to))
                        && inSlot(current, slotOf(target)).equals(inSlot(seen, slotOf(target)))
                        && (listed == null || current.isVoter(listed) == seen.isVoter(listed)));
    }

    /** The precondition of the source's removal. */
    void requireVoter(ServerId target, Members current) {
        require(current.voters().contains(target));
    }

    /** The precondition of the removal of a new target that has failed to start. */
    void requireRevocable(ServerId target, Members current) {
        require(listed() == null && !current.isVoter(target));
    }

    private void require(boolean unchanged) {
        if (!unchanged) {
            throw GroupCoordinator.invalid(
                    group, "was changed by another call meanwhile; call again");
        }
    }
}
