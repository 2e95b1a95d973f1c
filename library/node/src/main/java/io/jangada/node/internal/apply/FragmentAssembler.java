package io.jangada.node.internal.apply;

import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Joins the {@link Fragment}s in the log into commands. It holds at most one incomplete command for
 * each proposing member, and drops a fragment that does not continue it; the proposer resends from
 * the first missing byte.
 *
 * <p>The incomplete commands are part of the replicated state and depend only on the log. Owned by
 * the applier.
 */
final class FragmentAssembler {
    /** An incomplete command is discarded after this many log entries without a new fragment. */
    static final long IDLE_ENTRIES_MAX = 100_000;

    /** A fragment that is part of an incomplete command, and its log index. */
    record Held(long index, Fragment fragment) {}

    /** For each proposer, consecutive fragments from offset 0 on. No list is empty. */
    private final TreeMap<ServerId, List<Held>> incomplete = new TreeMap<>();

    /** Adds the fragment at {@code index}, and returns the command if it is now complete. */
    @Nullable Bytes add(long index, Fragment fragment) {
        ServerId proposer = fragment.id().member();
        Fragment last = last(proposer);
        boolean continues =
                last != null
                        && last.id().equals(fragment.id())
                        && last.commandBytes() == fragment.commandBytes()
                        && last.end() == fragment.offset();
        if (!continues) {
            if (fragment.offset() != 0 || (last != null && !supersedes(fragment.id(), last.id()))) {
                return null;
            }
            incomplete.remove(proposer);
        }
        List<Held> held = incomplete.computeIfAbsent(proposer, ignored -> new ArrayList<>());
        held.add(new Held(index, fragment));
        if (fragment.end() < fragment.commandBytes()) {
            return null;
        }
        incomplete.remove(proposer);
        ByteBuffer command = ByteBuffer.allocate(fragment.commandBytes());
        held.forEach(each -> each.fragment().part().writeTo(command));
        return Bytes.owned(command.array());
    }

    /** Discards the incomplete command, if any, that the applied command {@code id} supersedes. */
    void onCommand(ProposalId id) {
        Fragment last = last(id.member());
        if (last != null && supersedes(id, last.id())) {
            incomplete.remove(id.member());
        }
    }

    /** Discards the commands of proposers that have fallen silent. Called for each log entry. */
    void discardIdle(long index) {
        incomplete.values().removeIf(held -> index - held.getLast().index() > IDLE_ENTRIES_MAX);
    }

    boolean isEmpty() {
        return incomplete.isEmpty();
    }

    /** Boots have no order. If {@code next} is a late one, the current boot starts over. */
    private static boolean supersedes(ProposalId next, ProposalId current) {
        return next.boot() != current.boot() || next.sequence() > current.sequence();
    }

    /** The newest fragment of the proposer's incomplete command, or null if it has none. */
    @Nullable Fragment last(ServerId proposer) {
        List<Held> held = incomplete.get(proposer);
        return held == null ? null : held.getLast().fragment();
    }

    /** All fragments, by proposer and offset. Adding them to a new assembler restores this one. */
    List<Held> held() {
        return incomplete.values().stream().flatMap(List::stream).toList();
    }
}
