package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wal.DamagedEntry;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;

import java.util.List;

/**
 * Decides which entries of the log are damaged, what counts as a copy, when suspicion ends, and
 * what this member tells a peer that asks for a copy (R5, R6).
 */
public final class LogRepairRules {
    private final ProtocolState state;
    private final Raft raft;
    private final DamagedEntries damaged;

    /** One write of copies is in flight at most. */
    private boolean storing;

    LogRepairRules(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.damaged = state.damaged;
    }

    boolean isStoring() {
        return storing;
    }

    void onDamaged(long first, long last, String where) {
        damaged.countReport();
        Status status = raft.status();
        long from = Math.max(first, status.firstLogIndex());
        long to = Math.min(last, status.lastLogIndex());
        boolean continuesKnownDamage = damaged.get(from - 1) != null;
        boolean isNew = false;
        for (long index = from; index <= to; index++) {
            isNew |= damaged.add(new DamagedEntry(index, raft.term(index), true, false, where));
        }
        if (isNew && !continuesKnownDamage) {
            state.warn(
                    "log entries %d to %d are damaged (%s); repairing them. Check this member's disk"
                            .formatted(from, to, where));
        }
    }

    /**
     * Lets the core count damaged entries as present if peers can supply them, so that this member
     * votes and may lead. That needs only their indexes and terms, unless one is a configuration.
     */
    void trustWhatIsKnown(boolean canRepair) {
        damaged.remove(0, raft.status().firstLogIndex() - 1);
        long suspectFrom = state.facts.firstSuspectIndex();
        if (suspectFrom == Long.MAX_VALUE) {
            return;
        }
        long known = Long.MAX_VALUE;
        for (DamagedEntry entry : damaged.from(suspectFrom)) {
            if (!canRepair || entry.mayBeConfiguration() || !entry.wasDurable()) {
                known = entry.index() - 1;
                break;
            }
        }
        state.emit(new ProtocolOutput.Trust(known));
    }

    /**
     * Ends the suspicion of the entries that a durable snapshot includes, if the log has its last
     * one. The core is given the snapshot's configuration in place of any that the damage hides, so
     * the driver must then compact the log up to the snapshot.
     */
    void trustEntriesOf(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        if (hasLastEntryOf(snapshot)) {
            state.repair(new RepairInput.Restored(index, 0, snapshot.members()));
            state.emit(new ProtocolOutput.Trust(index));
        }
    }

    boolean hasLastEntryOf(Snapshot snapshot) {
        return raft.term(snapshot.lastIncludedIndex()) == snapshot.lastIncludedTerm();
    }

    void onResponse(ServerId from, EntryResponse response) {
        long first = response.first();
        long term = response.entryTerm();
        if (response.availability() == Availability.INTACT && damaged.contains(first, term)) {
            List<Payload> copies = response.payloads();
            store(entriesOf(first, term, copies), copies, "member " + from);
        }
    }

    /**
     * Takes the first suspect entries from a leader that resends them, as it does at any cluster
     * version. Returns true if the core must not see the message: it would have the whole log after
     * the damage written again, and not vote until the end of that.
     */
    boolean takeFromLeader(ServerId leader, Message.AppendEntries append, List<Payload> payloads) {
        DamagedEntry first =
                damaged.isEmpty() ? null : damaged.get(state.facts.firstSuspectIndex());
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

    /** Stores as many leading entries of {@code offered} as are damaged here with the same term. */
    void store(Entries offered, List<Payload> payloads, String source) {
        long first = offered.first();
        int count = 0;
        while (count < offered.count()
                && offered.term(first + count) == offered.term(first)
                && damaged.contains(first + count, offered.term(first))
                && payloads.get(count).size() <= state.settings.payloadBytesMax()) {
            count++;
        }
        if (storing || count == 0) {
            return;
        }
        List<Payload> copies = List.copyOf(payloads.subList(0, count));
        Entries entries = entriesOf(first, offered.term(first), copies);
        storing = true;
        state.emit(new ProtocolOutput.StoreCopies(entries, copies, source));
    }

    /** Describes copies of consecutive entries of one term. */
    public static Entries entriesOf(long first, long term, List<Payload> copies) {
        return Entries.of(first, term, Sizes.of(copies.stream().mapToInt(Payload::size).toArray()));
    }

    void onPersisted(Entries entries, List<Payload> payloads, String source) {
        storing = false;
        for (long index = entries.first(); index <= entries.last(); index++) {
            if (!damaged.contains(index, entries.term(index))) {
                continue; // It was truncated, replaced or compacted meanwhile.
            }
            damaged.onRepaired(index);
            Payload payload = payloads.get((int) (index - entries.first()));
            if (index >= state.facts.firstSuspectIndex()) {
                boolean configuration = payload.kind() == Payload.Kind.CONFIGURATION;
                state.repair(
                        new RepairInput.Restored(
                                index,
                                payload.size(),
                                configuration ? Payload.members(payload.bytes()) : null));
            }
        }
        state.inform(
                "repaired log entries %d to %d of term %d from %s; %d damaged entries remain"
                        .formatted(
                                entries.first(),
                                entries.last(),
                                entries.term(entries.first()),
                                source,
                                damaged.count()));
    }

    void onRequest(ServerId from, EntryRequest request) {
        long first = request.first();
        long term = request.entryTerm();
        Availability availability = availability(first, term);
        if (availability != Availability.INTACT) {
            state.send(from, new EntryResponse(first, term, availability, List.of()));
            return;
        }
        long last = first;
        while (last < Math.min(request.last(), raft.status().lastLogIndex())
                && raft.term(last + 1) == term) {
            last++;
        }
        state.emit(new ProtocolOutput.SendCopies(from, new EntryRequest(first, last, term)));
    }

    private Availability availability(long index, long term) {
        Status status = raft.status();
        if (index < status.firstLogIndex()) {
            boolean hasState = !state.facts.stateLost() && !state.isPrefixLost();
            return hasState ? Availability.APPLIED : Availability.DAMAGED;
        }
        if (index > status.lastLogIndex() || raft.term(index) != term) {
            // A suspect or replaced log may lack entries that this member has acknowledged.
            boolean complete = state.facts.firstSuspectIndex() == Long.MAX_VALUE && state.mayVote();
            return complete ? Availability.ABSENT : Availability.UNKNOWN;
        }
        if (damaged.contains(index, term)) {
            return index <= status.lastApplied() ? Availability.APPLIED : Availability.DAMAGED;
        }
        return Availability.INTACT;
    }
}
