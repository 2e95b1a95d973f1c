package io.jangada.playground.timeline;

import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * One server's log.
 *
 * @param compacted the last index that a snapshot has replaced
 * @param entries the newest entries, which end at {@code last}
 * @param synced the last index that is durable
 */
public record LogView(
        long compacted, long last, List<Entry> entries, long synced, long commit, long applied) {

    /** The most entries of one log that the page shows. */
    public static final int ENTRIES_MAX = 48;

    /** The log of a server about which nothing is known. */
    public static final LogView EMPTY = new LogView(0, 0, List.of(), 0, 0, 0);

    /** An entry's term, and a short label for its content, which is empty if that is unknown. */
    public record Entry(long term, String label) {}

    /** Returns the log of a core whose payloads are unknown. */
    public static LogView of(Raft raft) {
        return of(raft, index -> label(raft, index));
    }

    /** Returns the log of a core, with the given label for each index. */
    public static LogView of(Raft raft, LongFunction<String> labels) {
        Status status = raft.status();
        long compacted = status.firstLogIndex() - 1;
        return new LogView(
                compacted,
                status.lastLogIndex(),
                newest(
                        compacted,
                        status.lastLogIndex(),
                        index -> new Entry(raft.term(index), labels.apply(index))),
                status.durableIndex(),
                status.commitIndex(),
                status.lastApplied());
    }

    /** Returns what a leader knows of a follower's log: it equals its own up to {@code match}. */
    public static LogView matching(Raft leader, long match) {
        long compacted = Math.min(match, leader.status().firstLogIndex() - 1);
        long last = Math.min(match, leader.status().lastLogIndex());
        List<Entry> entries =
                newest(
                        compacted,
                        last,
                        index -> new Entry(leader.term(index), label(leader, index)));
        return new LogView(
                compacted, last, entries, last, Math.min(last, leader.status().commitIndex()), 0);
    }

    /** Returns the entries after {@code compacted} up to {@code last}, or the newest of them. */
    public static List<Entry> newest(long compacted, long last, LongFunction<Entry> entry) {
        return LongStream.rangeClosed(Math.max(compacted, last - ENTRIES_MAX) + 1, last)
                .mapToObj(entry)
                .toList();
    }

    private static String label(Raft raft, long index) {
        if (raft.members(index).equals(raft.members(index - 1))) {
            return "";
        }
        return raft.members(index).isJoint() ? "joint" : "config";
    }
}
