package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/**
 * Records the votes, leaders, commits and reads of a {@link RandomSimulation}, and checks that
 * nothing later contradicts them.
 */
final class SafetyChecker {
    private final TreeMap<Long, ServerId> leaders = new TreeMap<>();
    private final TreeMap<Long, TreeMap<ServerId, ServerId>> votes = new TreeMap<>();
    private final TreeMap<Long, Long> committed = new TreeMap<>();
    private final TreeMap<Long, Members> configurations = new TreeMap<>();
    private final TreeMap<Long, Long> commitIndexAtRead = new TreeMap<>();

    /** The terms of the committed entries up to {@code index}. */
    List<Long> terms(long index) {
        return LongStream.rangeClosed(1, index).mapToObj(this::term).toList();
    }

    long term(long index) {
        return Objects.requireNonNull(committed.get(index), "not committed");
    }

    void onReadStarted(long ticket) {
        commitIndexAtRead.put(ticket, committed.isEmpty() ? 0 : committed.lastKey());
    }

    void onReadReady(long ticket, long readIndex) {
        assertThat(readIndex)
                .isGreaterThanOrEqualTo(Objects.requireNonNull(commitIndexAtRead.get(ticket)));
    }

    /** Checks that a server votes for only one candidate in a term. */
    void onVote(long term, ServerId voter, ServerId candidate) {
        ServerId first =
                votes.computeIfAbsent(term, _ -> new TreeMap<>()).putIfAbsent(voter, candidate);
        Check.that(first == null || first.equals(candidate), "a server voted twice in one term");
    }

    /**
     * Checks that a term has one leader, elected by a quorum of its configuration, with all
     * committed entries.
     */
    void onElected(Raft raft, Members inEffect) {
        long term = raft.status().currentTerm();
        ServerId self = raft.status().self();
        ServerId first = leaders.putIfAbsent(term, self);
        Check.that(first == null || first.equals(self), "a term has two leaders");
        TreeMap<ServerId, ServerId> given = votes.getOrDefault(term, new TreeMap<>());
        Check.that(
                ReferenceQuorum.isSatisfied(inEffect, voter -> self.equals(given.get(voter))),
                "a leader lacks the votes of a quorum");
        committed.forEach((index, committedTerm) -> {
            Check.that(raft.status().lastLogIndex() >= index, "a leader lacks a committed entry");
            Check.that(
                    index < raft.status().firstLogIndex() - 1 || raft.term(index) == committedTerm,
                    "a leader has a committed entry with another term");
        });
    }

    /**
     * Checks that committed entries never change and are durable on a quorum.
     *
     * @param inEffect the configuration of the server that commits the entry first
     * @param isOnDisk whether the entry at an index is durable at a server
     */
    void onCommit(Raft raft, long index, Members inEffect, BiPredicate<ServerId, Long> isOnDisk) {
        for (long i = Math.max(1, raft.status().firstLogIndex() - 1); i <= index; i++) {
            long at = i;
            @Nullable Long known = committed.putIfAbsent(i, raft.term(i));
            if (known != null) {
                Check.that(raft.term(i) == known, "a committed entry has changed");
            } else {
                Check.that(
                        ReferenceQuorum.isSatisfied(inEffect, server -> isOnDisk.test(server, at)),
                        "a committed entry is not durable on a quorum");
            }
            if (i >= raft.status().snapshotIndex()) {
                checkConfiguration(i, raft.members(i));
            }
        }
    }

    /**
     * Checks that an index has one configuration. A joining server is exempt for the entries before
     * the first configuration that it knows.
     */
    private void checkConfiguration(long index, Members members) {
        if (!members.equals(Members.NONE)) {
            Members first = configurations.putIfAbsent(index, members);
            Check.that(
                    first == null || first.equals(members),
                    "two servers have different configurations at one index");
        }
    }

    /** Checks that a snapshot covers committed entries and has the configuration at its index. */
    void onRestore(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        Check.that(
                term(index) == snapshot.lastIncludedTerm(),
                "a snapshot does not match the committed entry");
        checkConfiguration(index, snapshot.members());
    }
}
