package io.jangada.node.internal.apply;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The ids of the last {@value #IDS_MAX} members that left the configuration. Immutable.
 *
 * <p>It also holds the ids of the current members, because a member that joins and replays the log
 * does not know the initial configuration, and so could not tell which id a first change removes.
 */
public final class RemovedMembers {
    static final int IDS_MAX = 16_384;
    public static final RemovedMembers NONE = of(List.of(), List.of());

    private final SortedSet<ServerId> current;

    /** Oldest first. */
    private final SequencedSet<ServerId> removed;

    private RemovedMembers(SortedSet<ServerId> current, SequencedSet<ServerId> removed) {
        this.current = current;
        this.removed = removed;
    }

    /** Returns the table for these members, in which all other ids of {@code known} are removed. */
    static RemovedMembers of(Collection<ServerId> members, Collection<ServerId> known) {
        SequencedSet<ServerId> removed = new LinkedHashSet<>(known);
        members.forEach(removed::remove);
        while (removed.size() > IDS_MAX) {
            removed.removeFirst();
        }
        return new RemovedMembers(new TreeSet<>(members), removed);
    }

    /** Returns the table after a configuration with these members. */
    public RemovedMembers after(Collection<ServerId> members) {
        List<ServerId> known = new ArrayList<>(removed);
        known.addAll(current);
        return of(members, known);
    }

    Set<ServerId> members() {
        return Collections.unmodifiableSet(current);
    }

    /** The removed ids, oldest first. */
    public Set<ServerId> ids() {
        return Collections.unmodifiableSet(removed);
    }

    /** Encodes the number of members (4 bytes), their ids, and the removed ids (8 bytes each). */
    Bytes encode() {
        ByteBuffer to =
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES * (current.size() + removed.size()));
        to.putInt(current.size());
        current.forEach(id -> to.putLong(id.value()));
        removed.forEach(id -> to.putLong(id.value()));
        return Bytes.owned(to.array());
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    static RemovedMembers decode(Bytes bytes) {
        ByteBuffer from = bytes.buffer();
        check(from.remaining() % Long.BYTES == Integer.BYTES, "it is truncated");
        int members = from.getInt();
        List<ServerId> ids = new ArrayList<>();
        while (from.hasRemaining()) {
            long id = from.getLong();
            check(id != 0, "an id is 0");
            ids.add(new ServerId(id));
        }
        check(members >= 0 && members <= ids.size(), "the number of members is " + members);
        return of(ids.subList(0, members), ids);
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            throw new IllegalArgumentException(
                    "the table of removed members is malformed: " + what);
        }
    }
}
