package io.jangada.node.internal.repair;

import io.jangada.node.internal.protocol.DamagedEntries;
import io.jangada.node.internal.protocol.ReadmissionGate;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import java.util.List;
import java.util.TreeSet;

/** Responds to a peer that asks for copies of its damaged entries. Owned by the driver. */
final class RepairResponder {
    private final Raft raft;
    private final Journal journal;
    private final DriverInbox inbox;
    private final DamagedEntries damaged;
    private final RepairPeers peers;
    private final ReadmissionGate readmission;

    /** Each peer has at most one disk read in flight. */
    private final TreeSet<ServerId> reading = new TreeSet<>();

    RepairResponder(
            Raft raft,
            Journal journal,
            DriverInbox inbox,
            DamagedEntries damaged,
            RepairPeers peers,
            ReadmissionGate readmission) {
        this.raft = raft;
        this.journal = journal;
        this.inbox = inbox;
        this.damaged = damaged;
        this.peers = peers;
        this.readmission = readmission;
    }

    /** {@code hasState} is false while this member has lost its snapshot. */
    void onRequest(ServerId from, EntryRequest request, boolean hasState) {
        Availability availability = availability(request.first(), request.entryTerm(), hasState);
        if (availability != Availability.INTACT) {
            respond(from, request, availability, List.of());
            return;
        }
        long last = request.first();
        while (last < Math.min(request.last(), raft.status().lastLogIndex())
                && raft.term(last + 1) == request.entryTerm()) {
            last++;
        }
        List<Payload> cached = journal.cached(request.first(), last);
        if (cached != null) {
            respond(from, request, Availability.INTACT, limit(cached));
        } else if (!reading.contains(from)
                && journal.fetch(
                        request.first(),
                        last,
                        LogRepairer.BATCH_BYTES,
                        (read, payloads) ->
                                inbox.report(
                                        new DriverInbox.FetchedForPeer(
                                                from, request, read, payloads)))) {
            reading.add(from);
        }
    }

    private Availability availability(long index, long term, boolean hasState) {
        Status status = raft.status();
        if (index < status.firstLogIndex()) {
            return hasState ? Availability.APPLIED : Availability.DAMAGED;
        }
        if (index > status.lastLogIndex() || raft.term(index) != term) {
            // A suspect or replaced log may lack entries that this member has acknowledged.
            boolean complete =
                    journal.firstSuspectIndex() == Long.MAX_VALUE && readmission.mayVote();
            return complete ? Availability.ABSENT : Availability.UNKNOWN;
        }
        if (damaged.contains(index, term)) {
            return index <= status.lastApplied() ? Availability.APPLIED : Availability.DAMAGED;
        }
        return Availability.INTACT;
    }

    private static List<Payload> limit(List<Payload> payloads) {
        int count = 1;
        long bytes = payloads.getFirst().size();
        while (count < payloads.size()
                && bytes + payloads.get(count).size() <= LogRepairer.BATCH_BYTES) {
            bytes += payloads.get(count++).size();
        }
        return payloads.subList(0, count);
    }

    /** Sends what was read with the requested term: the files may hold older entries. */
    void onFetched(ServerId to, EntryRequest request, Entries read, List<Payload> payloads) {
        reading.remove(to);
        int count = 0;
        while (count < read.count() && read.term(read.first() + count) == request.entryTerm()) {
            count++;
        }
        respond(
                to,
                request,
                count > 0 ? Availability.INTACT : Availability.UNKNOWN,
                payloads.subList(0, count));
    }

    private void respond(
            ServerId to, EntryRequest request, Availability availability, List<Payload> payloads) {
        peers.send(
                to,
                new EntryResponse(request.first(), request.entryTerm(), availability, payloads));
    }
}
