package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The core's view of the log: each entry's term and payload size, the configurations, and how much
 * is durable. It holds no payloads. Terms are run-length encoded, because a term spans many
 * entries.
 *
 * <p>Durability is tracked by write number. Each pending write records the last index that it
 * covers, and truncation lowers that index. The completion of a write whose entries have since been
 * overwritten therefore proves nothing, even if the same index holds an entry again.
 *
 * <p>Suspect entries (see {@link RecoveredState}) count towards the last index and term, but are
 * not durable until a leader has resent them.
 *
 * <p>Compaction drops a prefix that a snapshot covers. Only the index and term of the last dropped
 * entry, the <em>base</em>, are kept.
 */
final class RaftLog {
    private static final long NONE = Long.MAX_VALUE;

    private final EntrySizeTable sizes = new EntrySizeTable();

    /** The first index of each run of entries with the same term, in ascending order. */
    private long[] runFirstIndexes = new long[4];

    /** The term of each run, in strictly ascending order. */
    private long[] runTerms = new long[4];

    /** The number of slots in use in the two arrays of runs. */
    private int runCount;

    /** The index of the last compacted entry, or 0. It never exceeds the last index. */
    private long baseIndex;

    private long baseTerm;

    /** The index of the last entry; equal to the base when the log is empty. */
    private long lastIndex;

    /** The configuration in effect at the base. */
    private Members baseMembers;

    /** The configuration entries after the base, by index. */
    private final TreeMap<Long, Members> configurations = new TreeMap<>();

    /**
     * The first index whose size is known. It is above {@code baseIndex + 1} only in a log decoded
     * from an encoding that omitted older sizes.
     */
    private long sizesFrom = 1;

    /**
     * The last index that completed writes cover. It may include suspect entries; {@link
     * #durableIndex()} excludes them.
     */
    private long persistedIndex;

    /** The number of the newest write. Writes are numbered from 1 without gaps. */
    private long lastWrite;

    /**
     * For each write that is not durable yet, oldest first, the last index that it still covers.
     */
    private long[] pendingLastIndexes = new long[8];

    private int pendingCount;

    /**
     * The first suspect index, or {@link #NONE}. A value at or below the base means that the
     * compacted prefix is lost.
     */
    private long suspectFrom = NONE;

    /**
     * An upper bound on what this server may have acknowledged before it lost entries, since it
     * cannot tell which suspect entries it acknowledged.
     */
    private long onceDurableIndex;

    RaftLog(Members members) {
        baseMembers = members;
    }

    /**
     * Creates the log that recovery found. All of it is durable except the suspect entries.
     *
     * @param members the configuration at the snapshot; callers never ask for an earlier one
     */
    RaftLog(Members members, long prevTerm, Entries entries, long suspectFrom) {
        this(members);
        startAfter(entries.first() - 1, prevTerm);
        append(entries);
        persistedIndex = lastIndex;
        if (suspectFrom <= lastIndex) {
            this.suspectFrom = suspectFrom;
            onceDurableIndex = lastIndex;
        }
    }

    private void startAfter(long index, long term) {
        baseIndex = index;
        baseTerm = term;
        lastIndex = index;
        runCount = 0;
        sizes.compact(index);
        sizesFrom = index + 1;
    }

    /** The index of the last compacted entry, or 0 if nothing is compacted. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return runCount == 0 ? baseTerm : runTerms[runCount - 1];
    }

    /**
     * The term of the entry at {@code index}, which must be between the base and the last index; 0
     * for index 0.
     */
    long term(long index) {
        if (index < baseIndex || index > lastIndex) {
            throw new IllegalStateException(
                    "the log has terms for indexes "
                            + baseIndex
                            + " to "
                            + lastIndex
                            + ", but not for "
                            + index);
        }
        return index == baseIndex ? baseTerm : runTerms[runOf(index)];
    }

    /** The configuration in effect: a server uses the latest one in its log (Raft thesis §4.1). */
    Members members() {
        return configurations.isEmpty() ? baseMembers : configurations.lastEntry().getValue();
    }

    /** The configuration that was in effect at {@code index}. */
    Members membersAt(long index) {
        Map.Entry<Long, Members> latest = configurations.floorEntry(index);
        return latest == null ? baseMembers : latest.getValue();
    }

    /** The configuration in effect at {@code index}, and all later ones. */
    List<Members> configurationsSince(long index) {
        List<Members> all = new ArrayList<>(configurations.tailMap(index, false).values());
        all.add(membersAt(index));
        return all;
    }

    /** The index of the configuration in effect, or the base if that entry is compacted. */
    long configurationIndex() {
        return configurations.isEmpty() ? baseIndex : configurations.lastKey();
    }

    /**
     * Whether {@code server} is a voter in the configuration at {@code committed} or in any later
     * one. A server that lost its vote only through an uncommitted entry must remain electable,
     * because it may be the only one that has that entry (Raft thesis §4.2.2).
     */
    boolean mayBeElected(ServerId server, long committed) {
        return membersAt(committed).isVoter(server)
                || configurations.tailMap(committed, false).values().stream()
                        .anyMatch(members -> members.isVoter(server));
    }

    /** The total payload size of the entries from {@code from} to {@code to}, inclusive. */
    long payloadBytes(long from, long to) {
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            bytes += sizes.get(index);
        }
        return bytes;
    }

    /**
     * The last index at or below {@code index} whose term is at most {@code term}, or 0 if there is
     * none. If that entry is compacted, the result is some index below the base, not necessarily
     * the exact one.
     */
    long lastIndexWithTermAtMost(long index, long term) {
        long at = Math.min(index, lastIndex);
        if (at > baseIndex) {
            int run = runOf(at);
            while (run >= 0 && runTerms[run] > term) {
                at = runFirstIndexes[run] - 1;
                run--;
            }
        }
        return at == baseIndex && baseTerm > term ? baseIndex - 1 : at;
    }

    /**
     * The entries starting at {@code from} that fit the limits. The first entry is included even if
     * it exceeds {@code bytesMax}.
     */
    Entries slice(long from, int entriesMax, long bytesMax) {
        int count = 0;
        long bytes = 0;
        for (long index = from; index <= lastIndex && count < entriesMax; index++) {
            bytes += sizes.get(index);
            if (count > 0 && bytes > bytesMax) {
                break;
            }
            count++;
        }
        return slice(from, count);
    }

    Entries slice(long from, int count) {
        if (count == 0) {
            return Entries.none(from);
        }
        long[] terms = new long[count];
        int[] lengths = new int[count];
        int run = runOf(from);
        for (int i = 0; i < count; i++) {
            if (run + 1 < runCount && runFirstIndexes[run + 1] <= from + i) {
                run++;
            }
            terms[i] = runTerms[run];
            lengths[i] = sizes.get(from + i);
        }
        Entries slice = Entries.owned(from, terms, Sizes.owned(lengths));
        return configurations.isEmpty()
                ? slice
                : slice.with(configurations.subMap(from, from + count));
    }

    /**
     * The index of the first of {@code entries} that this log needs, because its own entry there is
     * conflicting, absent or suspect. Returns an index past {@code entries} if it needs none.
     */
    long firstMissing(Entries entries) {
        long end = Math.min(entries.last(), lastIndex);
        for (long index = Math.max(entries.first(), baseIndex + 1); index <= end; index++) {
            if (index >= suspectFrom || term(index) != entries.term(index)) {
                return index;
            }
        }
        return Math.max(end + 1, entries.first());
    }

    /**
     * Writes {@code entries} at their indexes, and returns whether existing entries were
     * overwritten. The log is truncated first, except that resending only some suspect entries
     * leaves the rest in place, still suspect.
     */
    boolean write(Entries entries) {
        boolean truncates = entries.first() <= lastIndex;
        if (truncates && isPartialRepair(entries)) {
            invalidateWritesAfter(entries.first() - 1);
            putMetadata(entries);
            suspectFrom = entries.last() + 1;
        } else {
            if (truncates) {
                truncate(entries.first() - 1);
            }
            append(entries);
        }
        registerWrite(entries.last());
        return truncates;
    }

    /**
     * Whether {@code entries} resends a proper prefix of the suspect entries, with unchanged terms.
     */
    private boolean isPartialRepair(Entries entries) {
        if (entries.first() != suspectFrom || entries.last() >= lastIndex) {
            return false;
        }
        for (long index = entries.first(); index <= entries.last(); index++) {
            if (term(index) != entries.term(index)) {
                return false;
            }
        }
        return true;
    }

    private void append(Entries entries) {
        if (entries.isEmpty()) {
            return;
        }
        Check.that(
                entries.first() == lastIndex + 1,
                "appended entries must directly follow the last log entry");
        Check.that(
                entries.term(entries.first()) >= lastTerm(),
                "appended entries must not have a lower term than the last log entry");
        putMetadata(entries);
        long index = entries.first();
        for (; index <= entries.last(); index++) {
            if (runCount == 0 || entries.term(index) != runTerms[runCount - 1]) {
                startRun(index, entries.term(index));
            }
        }
        lastIndex = index - 1;
    }

    private void putMetadata(Entries entries) {
        sizes.put(entries);
        if (!entries.configurations().isEmpty()) {
            configurations.putAll(entries.configurations());
        }
    }

    private void startRun(long first, long term) {
        if (runCount == runFirstIndexes.length) {
            runFirstIndexes = Arrays.copyOf(runFirstIndexes, 2 * runCount);
            runTerms = Arrays.copyOf(runTerms, 2 * runCount);
        }
        runFirstIndexes[runCount] = first;
        runTerms[runCount++] = term;
    }

    private void truncate(long newLast) {
        invalidateWritesAfter(newLast);
        lastIndex = newLast;
        configurations.tailMap(lastIndex, false).clear();
        sizesFrom = Math.min(sizesFrom, lastIndex + 1);
        while (runCount > 0 && runFirstIndexes[runCount - 1] > lastIndex) {
            runCount--;
        }
        if (suspectFrom > lastIndex) {
            suspectFrom = NONE;
        }
    }

    /** Drops the entries up to {@code index}, which must be durable and covered by a snapshot. */
    void compact(long index) {
        long term = term(index);
        int dropped = 0;
        while (dropped < runCount
                && (dropped + 1 < runCount ? runFirstIndexes[dropped + 1] - 1 : lastIndex)
                        <= index) {
            dropped++;
        }
        System.arraycopy(runFirstIndexes, dropped, runFirstIndexes, 0, runCount - dropped);
        System.arraycopy(runTerms, dropped, runTerms, 0, runCount - dropped);
        runCount -= dropped;
        if (runCount > 0) {
            runFirstIndexes[0] = Math.max(runFirstIndexes[0], index + 1);
        }
        baseMembers = membersAt(index);
        configurations.headMap(index, true).clear();
        baseIndex = index;
        baseTerm = term;
        sizes.compact(index);
        sizesFrom = Math.max(sizesFrom, index + 1);
    }

    /**
     * Replaces the whole log with an empty one that starts after {@code snapshot}.
     *
     * <p>Of the previously durable entries, only those up to {@code committed} are known to match
     * the snapshot. The reset gets a write number of its own, and the snapshot's index becomes
     * durable when that write completes.
     */
    void reset(Snapshot snapshot, long committed) {
        long index = snapshot.lastIncludedIndex();
        onceDurableIndex = Math.min(everDurableIndex(), index);
        persistedIndex = Math.min(durableIndex(), committed);
        Arrays.fill(pendingLastIndexes, 0, pendingCount, 0);
        suspectFrom = NONE;
        startAfter(index, snapshot.lastIncludedTerm());
        baseMembers = snapshot.members();
        configurations.clear();
        registerWrite(index);
    }

    /** Assigns the next write number to a write that covers the log up to the given index. */
    private void registerWrite(long coveredIndex) {
        lastWrite++;
        if (pendingCount == pendingLastIndexes.length) {
            pendingLastIndexes = Arrays.copyOf(pendingLastIndexes, 2 * pendingCount);
        }
        pendingLastIndexes[pendingCount++] = coveredIndex;
    }

    /**
     * Stops all earlier writes, completed or pending, from counting for entries after {@code
     * index}.
     */
    private void invalidateWritesAfter(long index) {
        persistedIndex = Math.min(persistedIndex, index);
        for (int i = 0; i < pendingCount; i++) {
            pendingLastIndexes[i] = Math.min(pendingLastIndexes[i], index);
        }
    }

    /** The number of the newest write. */
    long lastWrite() {
        return lastWrite;
    }

    /** Records that all writes numbered up to {@code write} are durable. */
    void onPersisted(long write) {
        Check.that(write <= lastWrite, "LogPersisted reports a write that was never requested");
        int done = (int) Math.max(0, write - (lastWrite - pendingCount));
        if (done > 0) {
            persistedIndex = Math.max(persistedIndex, pendingLastIndexes[done - 1]);
            System.arraycopy(pendingLastIndexes, done, pendingLastIndexes, 0, pendingCount - done);
            pendingCount -= done;
        }
    }

    /** The last index that is durable and not suspect, and so may be acknowledged. */
    long durableIndex() {
        return isPrefixLost() ? 0 : Math.min(persistedIndex, suspectFrom - 1);
    }

    /** The highest index that this server may ever have acknowledged. */
    long everDurableIndex() {
        return Math.max(persistedIndex, onceDurableIndex);
    }

    /**
     * Whether the snapshot that covered the compacted prefix is lost. The entries after the base
     * are still present.
     */
    boolean isPrefixLost() {
        return suspectFrom <= baseIndex;
    }

    /**
     * If the prefix is lost and the log continues from {@code snapshot}, clears the loss and
     * returns true. Otherwise changes nothing.
     */
    boolean recoverLostPrefix(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        boolean recovered =
                isPrefixLost()
                        && index >= baseIndex
                        && index <= lastIndex
                        && term(index) == snapshot.lastIncludedTerm();
        if (recovered) {
            suspectFrom = NONE;
            baseMembers = snapshot.members();
        }
        return recovered;
    }

    /** Records the size and the configuration of a suspect entry that was obtained again. */
    void restoreSuspect(long index, int size, @Nullable Members configuration) {
        requireSuspect(index);
        sizes.put(index, size);
        if (configuration != null) {
            configurations.put(index, configuration);
        }
    }

    /** Ends the suspicion of the entries up to {@code index}. */
    void trustUpTo(long index) {
        requireSuspect(index);
        suspectFrom = index < lastIndex ? index + 1 : NONE;
    }

    private void requireSuspect(long index) {
        Check.that(
                !isPrefixLost() && index >= suspectFrom && index <= lastIndex,
                "only a suspect entry can be restored or trusted");
    }

    boolean hasSuspectEntries() {
        return suspectFrom != NONE;
    }

    /** The last index that is not suspect. */
    long lastTrustedIndex() {
        return Math.min(lastIndex, suspectFrom - 1);
    }

    /** The position of the run that contains {@code index}. */
    private int runOf(long index) {
        int run = runCount - 1;
        if (runFirstIndexes[run] <= index) {
            return run;
        }
        int found = Arrays.binarySearch(runFirstIndexes, 0, run, index);
        return found >= 0 ? found : -found - 2;
    }

    /**
     * Writes the base, the configurations, runs of (count, term) ended by a count of 0, the sizes,
     * and the durability state. Only the sizes of the newest {@code sizesMax} entries are written;
     * older ones decode as 0.
     */
    void encode(CodecWriter to, long sizesMax) {
        to.writeVarint(baseIndex);
        to.writeVarint(baseTerm);
        to.writeMembers(baseMembers);
        to.writeConfigurations(configurations);
        for (int run = 0; run < runCount; run++) {
            long next = run + 1 < runCount ? runFirstIndexes[run + 1] : lastIndex + 1;
            to.writeVarint(next - runFirstIndexes[run]);
            to.writeVarint(runTerms[run]);
        }
        to.writeVarint(0);
        long from = Math.max(sizesFrom, lastIndex - sizesMax + 1);
        to.writeVarint(from);
        for (long index = from; index <= lastIndex; index++) {
            to.writeVarint(sizes.get(index));
        }
        to.writeVarint(persistedIndex);
        to.writeVarint(lastWrite);
        to.writeVarint(pendingCount);
        for (int i = 0; i < pendingCount; i++) {
            to.writeVarint(pendingLastIndexes[i]);
        }
        to.writeVarint(hasSuspectEntries() ? suspectFrom : lastIndex + 1);
        to.writeVarint(onceDurableIndex);
    }

    static RaftLog decode(CodecReader from) throws Malformed {
        long baseIndex = from.readNonNegative();
        long baseTerm = from.readNonNegative();
        RaftLog log = new RaftLog(from.readMembers());
        log.configurations.putAll(from.readConfigurations(baseIndex + 1, Long.MAX_VALUE));
        CodecReader.require(
                (baseIndex == 0) == (baseTerm == 0),
                "the base index and base term must both be 0 or both be positive");
        log.startAfter(baseIndex, baseTerm);
        for (long count = from.readNonNegative(); count > 0; count = from.readNonNegative()) {
            long term = from.readNonNegative();
            CodecReader.require(
                    log.runCount == 0 ? term >= baseTerm : term > log.lastTerm(),
                    "the terms of the log's runs must increase");
            CodecReader.require(
                    count <= Integer.MAX_VALUE - (log.lastIndex - baseIndex),
                    "the log has more than 2^31 - 1 entries");
            log.startRun(log.lastIndex + 1, term);
            log.lastIndex += count;
        }
        log.sizesFrom = from.readNonNegative();
        CodecReader.require(
                log.sizesFrom > baseIndex && log.sizesFrom <= log.lastIndex + 1,
                "the first index with a known size is outside the log");
        for (long index = log.sizesFrom; index <= log.lastIndex; index++) {
            log.sizes.put(index, from.readSize());
        }
        log.persistedIndex = from.readNonNegative();
        log.lastWrite = from.readNonNegative();
        log.pendingCount = from.readCount();
        CodecReader.require(
                log.pendingCount <= log.lastWrite, "more writes are pending than were issued");
        log.pendingLastIndexes = new long[Math.max(8, log.pendingCount)];
        for (int i = 0; i < log.pendingCount; i++) {
            log.pendingLastIndexes[i] = from.readNonNegative();
            CodecReader.require(
                    log.pendingLastIndexes[i] <= log.lastIndex,
                    "a pending write ends after the last log entry");
        }
        long suspectFrom = from.readNonNegative();
        CodecReader.require(
                suspectFrom > 0 && suspectFrom >= baseIndex && suspectFrom <= log.lastIndex + 1,
                "the first suspect index is outside the log");
        log.suspectFrom = suspectFrom > log.lastIndex ? NONE : suspectFrom;
        log.onceDurableIndex = from.readNonNegative();
        CodecReader.require(
                log.persistedIndex <= log.lastIndex,
                "the durable index is after the last log entry");
        CodecReader.require(
                log.configurations.isEmpty() || log.configurations.lastKey() <= log.lastIndex,
                "a configuration's index is after the last log entry");
        return log;
    }
}
