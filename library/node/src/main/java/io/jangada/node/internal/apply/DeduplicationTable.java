package io.jangada.node.internal.apply;

import io.jangada.node.internal.wire.ProposalId;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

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

    private static final class Row {
        private final ServerId member;
        private final long boot;
        private long sequence;

        private Row(ServerId member, long boot) {
            this.member = member;
            this.boot = boot;
        }
    }

    private static final Comparator<Row> BY_MEMBER = Comparator.comparing(row -> row.member);

    /** Each member's boots in the order of their first appearance, so live ones are late. */
    private final List<Row> rows = new ArrayList<>();

    private volatile boolean empty = true;

    /** The row of the last command, because each batch in the log comes from one boot. */
    private @Nullable Row lastUsed;

    /**
     * Records a command and returns whether to apply it: false if it is a duplicate or out of
     * order.
     */
    boolean admit(long member, long boot, long sequence) {
        Row row = lastUsed;
        if (row == null || row.boot != boot || row.member.value() != member) {
            Row known = find(member, boot);
            row = known == null ? add(new ServerId(member), boot) : known;
            lastUsed = row;
        }
        if (sequence <= row.sequence) {
            return false;
        }
        row.sequence = sequence;
        if (empty) {
            empty = false;
        }
        return true;
    }

    private @Nullable Row find(long member, long boot) {
        for (int i = rows.size() - 1; i >= 0; i--) {
            Row row = rows.get(i);
            if (row.boot == boot && row.member.value() == member) {
                return row;
            }
        }
        return null;
    }

    private Row add(ServerId member, long boot) {
        List<Row> boots = rows.stream().filter(row -> row.member.equals(member)).toList();
        if (boots.size() == BOOTS_MAX) {
            rows.remove(boots.getFirst());
        }
        rows.add(new Row(member, boot));
        return rows.getLast();
    }

    /**
     * Called at each configuration entry, to trim the boots of members that it does not contain.
     */
    void onConfiguration(Members configuration) {
        lastUsed = null;
        SortedSet<ServerId> all = configuration.all();
        List<Row> removed =
                rows.stream()
                        .filter(row -> !all.contains(row.member))
                        .sorted(BY_MEMBER.thenComparingLong(row -> row.boot))
                        .toList();
        rows.removeAll(removed.subList(0, Math.max(0, removed.size() - REMOVED_MEMBER_BOOTS_MAX)));
    }

    /** The highest applied sequence number of this boot, or 0 if there is none. */
    long highestSequence(ServerId member, long boot) {
        Row known = find(member.value(), boot);
        return known == null ? 0 : known.sequence;
    }

    /** The members that have a boot in the table, in ascending order. */
    List<ServerId> members() {
        return rows.stream().map(row -> row.member).distinct().sorted().toList();
    }

    /** Whether no command has been admitted. Any thread. */
    boolean isEmpty() {
        return empty;
    }

    int size() {
        return rows.size();
    }

    /**
     * Encodes member, boot and sequence of each row as three big-endian longs. Rows are sorted by
     * member and then oldest boot first, so equal tables have equal bytes.
     */
    Bytes encode() {
        ByteBuffer to = ByteBuffer.allocate(rows.size() * ProposalId.BYTES);
        for (Row row : rows.stream().sorted(BY_MEMBER).toList()) {
            to.putLong(row.member.value()).putLong(row.boot).putLong(row.sequence);
        }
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
        Set<Long> boots = new TreeSet<>(); // those of the last member
        while (from.hasRemaining()) {
            Row row = new Row(new ServerId(from.getLong()), from.getLong());
            int order = table.rows.isEmpty() ? 0 : BY_MEMBER.compare(table.rows.getLast(), row);
            check(order <= 0, "the members are out of order");
            if (order < 0) {
                boots.clear();
            }
            row.sequence = from.getLong();
            check(row.sequence >= 0, "a sequence number is negative");
            check(boots.add(row.boot), "a boot appears twice");
            check(boots.size() <= BOOTS_MAX, "a member has too many boots");
            table.empty &= row.sequence == 0;
            table.rows.add(row);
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
