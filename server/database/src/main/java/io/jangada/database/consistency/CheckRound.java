package io.jangada.database.consistency;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The hashes of one consistency check, and the verdicts that follow from them. */
final class CheckRound {
    final long index;
    final SortedMap<ServerId, StateHash> hashes = new TreeMap<>();

    /** When this member stops waiting for hashes; null unless it has its own and still waits. */
    @Nullable Long deadlineNanos;

    boolean timedOut;

    /** The latest verdict on this member's store. Hashes that arrive late can change it. */
    @Nullable CheckVerdict ownVerdict;

    CheckRound(long index) {
        this.index = index;
    }

    /** Returns null if {@code member} has no hash here, or further hashes may still decide. */
    @Nullable CheckVerdict verdict(ServerId member, Members members) {
        StateHash hash = hashes.get(member);
        if (hash == null) {
            return null;
        }
        Optional<StateHash> majority = members.majorityValue(hashes);
        if (majority.isPresent()) {
            return majority.get().equals(hash) ? CheckVerdict.AGREES : CheckVerdict.OUTVOTED;
        }
        boolean complete =
                hashes.keySet().containsAll(members.voters())
                        && hashes.keySet().containsAll(members.outgoing());
        if (!complete && !timedOut) {
            return null;
        }
        boolean contradicted =
                hashes.entrySet().stream()
                        .anyMatch(other ->
                                members.isVoter(other.getKey()) && !other.getValue().equals(hash));
        return contradicted ? CheckVerdict.DISPUTED : CheckVerdict.INCONCLUSIVE;
    }

    CheckResult result(CheckVerdict verdict) {
        return new CheckResult(
                index, verdict, Collections.unmodifiableSortedMap(new TreeMap<>(hashes)));
    }
}
