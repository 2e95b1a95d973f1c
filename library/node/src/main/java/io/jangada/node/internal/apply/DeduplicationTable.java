package io.jangada.node.internal.apply;

import io.jangada.node.internal.wire.ProposalId;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Makes proposals apply at most once, by keeping the highest applied sequence number for each boot
 * of each member. A command that is a duplicate, or that reaches the log after a later command of
 * the same boot, is dropped on every member alike.
 *
 * <p>The table is part of the replicated state and depends only on the log. For each member it
 * keeps the {@value #BOOTS_MAX} newest boots, in the order of their first appearance in the log.
 *
 * <p>Boots of removed members are kept too, because their commands may arrive late and the members
 * may return. Each configuration change trims those to {@value #REMOVED_MEMBER_BOOTS_MAX}.
 */
public final class DeduplicationTable {
    static final int BOOTS_MAX = 64;
    static final int REMOVED_MEMBER_BOOTS_MAX = 4096;

    private record Boot(ServerId member, long boot) {
        private static final Comparator<Boot> ORDER =
                Comparator.comparing(Boot::member).thenComparingLong(Boot::boot);
    }

    private static final class BootState {
        private final long ordinal;
        private long sequence;

        private BootState(long ordinal) {
            this.ordinal = ordinal;
        }
    }

    private final TreeMap<Boot, BootState> bootStates = new TreeMap<>(Boot.ORDER);
    private long nextOrdinal;
    private volatile boolean empty = true;

    /** The row of the last command, because each batch in the log comes from one boot. */
    private Map.@Nullable Entry<Boot, BootState> lastUsed;

    /**
     * Records a command and returns whether to apply it: false if it is a duplicate or out of
     * order.
     */
    boolean admit(ProposalId id) {
        BootState known = stateOf(id);
        if (id.sequence() <= known.sequence) {
            return false;
        }
        known.sequence = id.sequence();
        if (empty) {
            empty = false;
        }
        return true;
    }

    private BootState stateOf(ProposalId id) {
        Map.Entry<Boot, BootState> last = lastUsed;
        if (last != null
                && last.getKey().boot == id.boot()
                && last.getKey().member.equals(id.member())) {
            return last.getValue();
        }
        Boot boot = new Boot(id.member(), id.boot());
        BootState known = bootStates.get(boot);
        if (known == null) {
            known = new BootState(nextOrdinal++);
            bootStates.put(boot, known);
            evictOldestBoot(id.member());
        }
        lastUsed = Map.entry(boot, known);
        return known;
    }

    /**
     * Called at each configuration entry, to trim the boots of members that it does not contain.
     */
    void onConfiguration(Members configuration) {
        lastUsed = null;
        SortedSet<ServerId> all = configuration.all();
        List<Boot> removedBoots =
                bootStates.keySet().stream().filter(boot -> !all.contains(boot.member)).toList();
        removedBoots.stream()
                .limit(Math.max(0, removedBoots.size() - REMOVED_MEMBER_BOOTS_MAX))
                .forEach(bootStates::remove);
    }

    private void evictOldestBoot(ServerId member) {
        NavigableMap<Boot, BootState> boots = boots(member);
        if (boots.size() <= BOOTS_MAX) {
            return;
        }
        boots.entrySet().stream()
                .min(Comparator.comparingLong(entry -> entry.getValue().ordinal))
                .map(Map.Entry::getKey)
                .ifPresent(bootStates::remove);
    }

    private NavigableMap<Boot, BootState> boots(ServerId member) {
        return bootStates.subMap(
                new Boot(member, Long.MIN_VALUE), true, new Boot(member, Long.MAX_VALUE), true);
    }

    /** The highest applied sequence number of this boot, or 0 if there is none. */
    long highestSequence(ServerId member, long boot) {
        BootState known = bootStates.get(new Boot(member, boot));
        return known == null ? 0 : known.sequence;
    }

    /** The members that have a boot in the table, in ascending order. */
    List<ServerId> members() {
        return bootStates.keySet().stream().map(Boot::member).distinct().toList();
    }

    /** Whether no command has been admitted. Any thread. */
    boolean isEmpty() {
        return empty;
    }

    int size() {
        return bootStates.size();
    }

    /**
     * Encodes member, boot and sequence of each row as three big-endian longs. Rows are sorted by
     * member and then oldest boot first, so equal tables have equal bytes.
     */
    Bytes encode() {
        ByteBuffer to = ByteBuffer.allocate(bootStates.size() * ProposalId.BYTES);
        bootStates.entrySet().stream()
                .sorted(
                        Comparator.comparing(
                                        (Map.Entry<Boot, BootState> each) -> each.getKey().member)
                                .thenComparingLong(each -> each.getValue().ordinal))
                .forEach(each ->
                        to.putLong(each.getKey().member.value())
                                .putLong(each.getKey().boot)
                                .putLong(each.getValue().sequence));
        return Bytes.owned(to.array());
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    static DeduplicationTable decode(Bytes bytes) {
        ByteBuffer from = bytes.buffer();
        check(from.remaining() % ProposalId.BYTES == 0, "the last row is truncated");
        DeduplicationTable table = new DeduplicationTable();
        ServerId last = null;
        while (from.hasRemaining()) {
            ServerId member = new ServerId(from.getLong());
            check(last == null || last.compareTo(member) <= 0, "the members are out of order");
            last = member;
            BootState known = new BootState(table.nextOrdinal++);
            Boot boot = new Boot(member, from.getLong());
            known.sequence = from.getLong();
            check(known.sequence >= 0, "a sequence number is negative");
            table.empty &= known.sequence == 0;
            check(table.bootStates.put(boot, known) == null, "a boot appears twice");
            check(table.boots(member).size() <= BOOTS_MAX, "a member has too many boots");
        }
        return table;
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "the snapshot's deduplication table is malformed: " + what);
        }
    }
}
