package io.jangada.node.internal.repair;

import io.jangada.node.internal.protocol.DamagedEntries;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.wire.RepairCodec;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.storage.DamagedEntry;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.Raft;
import io.jangada.raft.RepairInput;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;

/**
 * Obtains intact copies of this member's damaged entries, one range at a time, and ends their
 * suspicion in the core (R5, R6). Owned by the driver.
 */
final class LogRepairer {
    /** The payload bytes that one response carries, unless a single entry is larger. */
    static final long BATCH_BYTES = 1 << 20;

    private static final System.Logger LOG = System.getLogger(LogRepairer.class.getName());

    private final Raft raft;
    private final Journal journal;
    private final DriverInbox inbox;
    private final DamagedEntries damaged;
    private final RepairPeers peers;
    private final Consumer<RepairInput> core;
    private final long retryNanos;

    private @Nullable RepairAttempt attempt;
    private long askedNanos;
    private boolean storing;
    private volatile long repairedCount;

    LogRepairer(
            Raft raft,
            Journal journal,
            DriverInbox inbox,
            DamagedEntries damaged,
            RepairPeers peers,
            Consumer<RepairInput> core,
            long retryNanos) {
        this.raft = raft;
        this.journal = journal;
        this.inbox = inbox;
        this.damaged = damaged;
        this.peers = peers;
        this.core = core;
        this.retryNanos = retryNanos;
    }

    /** The search that is in progress, if any. */
    @Nullable RepairAttempt attempt() {
        return storing ? null : attempt;
    }

    long repairedCount() {
        return repairedCount;
    }

    /**
     * Asks for copies: first of an entry that keeps this member from voting, then of those after
     * {@code dispatchedIndex}, which hold up the applier.
     */
    void update(long now, long dispatchedIndex) {
        trustWhatIsKnown();
        DamagedEntry next = damaged.get(journal.firstSuspectIndex());
        next = next == null ? damaged.firstAfter(dispatchedIndex) : next;
        next = next == null ? damaged.firstAfter(0) : next;
        if (next == null || storing) {
            attempt = null;
        } else if (attempt == null || !attempt.entry.equals(next)) {
            attempt = new RepairAttempt(next, now);
            EntryRequest request = requestFor(next);
            readOwnCopy(request);
            ask(request, now);
        } else if (now - askedNanos >= retryNanos) {
            ask(requestFor(next), now);
            askLeaderToResend(next);
        }
    }

    /**
     * Lets the core count damaged entries as present if peers can supply them, so that this member
     * votes and may lead. That needs only their indexes and terms, unless one is a configuration.
     */
    private void trustWhatIsKnown() {
        long suspectFrom = journal.firstSuspectIndex();
        if (suspectFrom == Long.MAX_VALUE) {
            return;
        }
        boolean canRepair = peers.canRepair();
        long known = Long.MAX_VALUE;
        for (DamagedEntry entry : damaged.from(suspectFrom)) {
            if (!canRepair || entry.mayBeConfiguration() || !entry.wasDurable()) {
                known = entry.index() - 1;
                break;
            }
        }
        long trusted = journal.trustUpTo(known);
        if (trusted > 0) {
            core.accept(new RepairInput.Trusted(trusted));
        }
    }

    /**
     * Ends the suspicion of the entries that a durable snapshot includes, if the log has its last
     * one. Returns whether there were any. The core is given the snapshot's configuration in place
     * of any that the damage hides, so the caller must compact the log up to the snapshot.
     */
    boolean trustEntriesOf(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        if (!mayTrustEntriesOf(snapshot)) {
            return false;
        }
        core.accept(new RepairInput.Restored(index, 0, snapshot.members()));
        core.accept(new RepairInput.Trusted(journal.trustUpTo(index)));
        return true;
    }

    boolean mayTrustEntriesOf(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        return journal.mayTrustUpTo(index) && raft.term(index) == snapshot.lastIncludedTerm();
    }

    private EntryRequest requestFor(DamagedEntry first) {
        long last = first.index();
        while (last - first.index() + 1 < RepairCodec.ENTRIES_MAX
                && damaged.contains(last + 1, first.term())) {
            last++;
        }
        return new EntryRequest(first.index(), last, first.term());
    }

    /** The entry cache or the page cache may still have what the storage device has lost. */
    private void readOwnCopy(EntryRequest request) {
        List<Payload> cached = journal.cached(request.first(), request.last());
        if (cached != null) {
            store(request.first(), request.entryTerm(), cached, "memory");
        } else {
            boolean unused =
                    journal.fetch(
                            request.first(),
                            request.last(),
                            BATCH_BYTES,
                            (read, payloads) ->
                                    inbox.report(new DriverInbox.OwnCopyRead(read, payloads)));
        }
    }

    private void ask(EntryRequest request, long now) {
        askedNanos = now;
        if (!storing) {
            peers.capable().forEach(peer -> peers.send(peer, request));
        }
    }

    /**
     * Makes the leader resend a suspect entry. It may count the entry as acknowledged, and takes a
     * rejection for stale unless that names an index beyond all that it has counted.
     */
    private void askLeaderToResend(DamagedEntry entry) {
        Status status = raft.status();
        ServerId leader = status.leader();
        if (leader != null
                && entry.wasDurable()
                && entry.index() == journal.firstSuspectIndex()
                && raft.durableTerm() == status.currentTerm()) {
            long hint = entry.index() - 1;
            peers.send(
                    leader,
                    new Message.AppendRejected(
                            status.currentTerm(),
                            status.lastLogIndex() + 1,
                            hint,
                            raft.term(hint)));
        }
    }

    void onConnected(ServerId peer, long now) {
        if (attempt != null) {
            attempt.onConnected(peer);
            askedNanos = now - retryNanos;
        }
    }

    void onOwnCopyRead(Entries read, List<Payload> payloads) {
        store(read, payloads, "a second read");
    }

    void onResponse(ServerId from, long durableTerm, EntryResponse response) {
        if (response.availability() == Availability.INTACT) {
            store(response.first(), response.entryTerm(), response.payloads(), "member " + from);
        } else if (attempt != null
                && attempt.entry.index() == response.first()
                && attempt.entry.term() == response.entryTerm()) {
            attempt.onResponse(from, response.availability(), durableTerm);
        }
    }

    /**
     * Takes the first suspect entries from a leader that resends them, as it does at any cluster
     * version. Returns true if the core must not see the message: it would have the whole log after
     * the damage written again, and not vote until the end of that.
     */
    boolean takeFromLeader(ServerId leader, Message.AppendEntries append, List<Payload> payloads) {
        DamagedEntry first = damaged.get(journal.firstSuspectIndex());
        Entries sent = append.entries();
        if (first == null
                || !first.wasDurable()
                || first.index() < sent.first()
                || first.index() > sent.last()
                || sent.term(first.index()) != first.term()) {
            return false;
        }
        int skipped = (int) (first.index() - sent.first());
        store(
                sent.from(first.index()),
                payloads.subList(skipped, payloads.size()),
                "member " + leader);
        return true;
    }

    private void store(long first, long term, List<Payload> payloads, String source) {
        if (damaged.contains(first, term)) {
            store(Entries.of(first, term, sizesOf(payloads)), payloads, source);
        }
    }

    /** Stores as many leading entries of {@code offered} as are damaged here with the same term. */
    private void store(Entries offered, List<Payload> payloads, String source) {
        long first = offered.first();
        int count = 0;
        while (count < offered.count()
                && offered.term(first + count) == offered.term(first)
                && damaged.contains(first + count, offered.term(first))
                && payloads.get(count).size() <= journal.payloadBytesMax()) {
            count++;
        }
        if (storing || count == 0) {
            return;
        }
        List<Payload> copies = List.copyOf(payloads.subList(0, count));
        Entries entries = Entries.of(first, offered.term(first), sizesOf(copies));
        storing =
                journal.repair(
                        entries,
                        copies,
                        () ->
                                inbox.report(
                                        new DriverInbox.CopiesPersisted(entries, copies, source)));
    }

    private static Sizes sizesOf(List<Payload> payloads) {
        return Sizes.of(payloads.stream().mapToInt(Payload::size).toArray());
    }

    void onPersisted(Entries entries, List<Payload> payloads, String source) {
        storing = false;
        for (long index = entries.first(); index <= entries.last(); index++) {
            if (!damaged.contains(index, entries.term(index))) {
                continue; // It was truncated, replaced or compacted meanwhile.
            }
            damaged.remove(index, index);
            repairedCount = repairedCount() + 1;
            Payload payload = payloads.get((int) (index - entries.first()));
            if (index >= journal.firstSuspectIndex()) {
                boolean configuration = payload.kind() == Payload.Kind.CONFIGURATION;
                core.accept(
                        new RepairInput.Restored(
                                index,
                                payload.size(),
                                configuration ? Payload.members(payload.bytes()) : null));
            }
        }
        trustWhatIsKnown();
        LOG.log(
                Level.INFO,
                "repaired log entries %d to %d of term %d from %s; %d damaged entries remain"
                        .formatted(
                                entries.first(),
                                entries.last(),
                                entries.term(entries.first()),
                                source,
                                damaged.count()));
    }

    /** Lets a leader discard the entry that it asks for, if a quorum proves it uncommitted. */
    void discardIfUncommitted(RepairAttempt current) {
        long term = raft.status().currentTerm();
        long index = current.entry.index();
        core.accept(new RepairInput.Missing(term, index, current.absentIn(term)));
        if (raft.status().lastLogIndex() < index) {
            LOG.log(
                    Level.WARNING,
                    "discarded the damaged log entry %d and all later ones, and stepped down: a majority lacks it, so it was never committed"
                            .formatted(index));
        }
    }
}
