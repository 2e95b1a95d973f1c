package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.apply.TermHistory;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.wal.FetchCallback;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.storage.Payload;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/** Compares a peer's proposal with this member's committed entry there. Owned by the driver. */
final class OwnProposals implements CommittedLogGuard.Proposals {
    /** The fingerprint is empty if the entry is damaged or gone. */
    private record Read(LogPosition entry, OptionalLong fingerprint) {}

    private final MemberContext<?> member;
    private final Raft raft;
    private final LongPredicate isLoading;
    private @Nullable LogPosition requested;
    private volatile @Nullable Read read;

    OwnProposals(MemberContext<?> member, Raft raft, LongPredicate isLoading) {
        this.member = member;
        this.raft = raft;
        this.isLoading = isLoading;
    }

    @Override
    public Comparison compare(LogPosition entry, long fingerprint, Runnable retry) {
        long index = entry.index();
        boolean loading = isLoading.test(index); // First, since the history comes with the state.
        TermHistory.Start start = member.applier().state().terms().startOfTermAt(index);
        if (start.term() == entry.term() && start.proposalIndex() == index) {
            return compare(start.fingerprint(), fingerprint);
        }
        if (index < raft.status().firstLogIndex()) {
            return loading ? Comparison.PENDING : Comparison.UNKNOWN;
        }
        if (raft.term(index) != entry.term()) {
            return Comparison.UNKNOWN;
        }
        List<Payload> cached = member.wal().cached(index, index);
        Read last = cached == null ? read : new Read(entry, fingerprintOf(cached));
        if (last == null || !last.entry().equals(entry)) {
            fetch(entry, retry);
            return Comparison.PENDING;
        }
        return last.fingerprint().isEmpty()
                ? Comparison.UNKNOWN
                : compare(last.fingerprint().getAsLong(), fingerprint);
    }

    private static Comparison compare(long own, long other) {
        return own == other ? Comparison.SAME : Comparison.DIFFERENT;
    }

    private static OptionalLong fingerprintOf(List<Payload> payloads) {
        return payloads.stream().mapToLong(EntryCodec::fingerprint).findFirst();
    }

    private void fetch(LogPosition entry, Runnable retry) {
        long index = entry.index();
        FetchCallback onRead =
                (entries, payloads) -> {
                    boolean found = !payloads.isEmpty() && entries.term(index) == entry.term();
                    read = new Read(entry, found ? fingerprintOf(payloads) : OptionalLong.empty());
                    retry.run();
                };
        if (!entry.equals(requested) && member.wal().fetch(index, index, 1, onRead)) {
            requested = entry;
        }
    }
}
