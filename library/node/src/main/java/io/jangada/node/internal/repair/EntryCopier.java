package io.jangada.node.internal.repair;

import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.protocol.LogRepairRules;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.check.Check;

import java.util.List;
import java.util.TreeSet;

/**
 * Reads and writes copies of damaged entries, for this member and its peers. Owned by the driver.
 */
final class EntryCopier {
    /** The payload bytes that one response carries, unless a single entry is larger. */
    private static final long BATCH_BYTES = 1 << 20;

    private final WriteAheadLog wal;
    private final DriverInbox inbox;
    private final ProtocolRunner runner;
    private final RepairPeers peers;

    /** Each peer has at most one disk read in flight. */
    private final TreeSet<ServerId> reading = new TreeSet<>();

    EntryCopier(MemberContext<?> member, ProtocolRunner runner, RepairPeers peers) {
        this.wal = member.wal();
        this.inbox = member.inbox();
        this.runner = runner;
        this.peers = peers;
    }

    /** The entry cache or the page cache may still have what the storage device has lost. */
    void find(EntryRequest request) {
        List<Payload> cached = wal.cached(request.first(), request.last());
        if (cached != null) {
            Entries entries =
                    LogRepairRules.entriesOf(request.first(), request.entryTerm(), cached);
            onRead(entries, cached, "memory");
            return;
        }
        wal.fetch(
                request.first(),
                request.last(),
                BATCH_BYTES,
                (read, payloads) -> inbox.execute(() -> onRead(read, payloads, "a second read")));
        peers.connected().forEach(peer -> peers.send(peer, request));
    }

    private void onRead(Entries read, List<Payload> payloads, String source) {
        runner.step(new ProtocolInput.CopiesRead(read, payloads, source));
    }

    /** {@code onDurable} runs on the Raft thread. */
    void store(Entries entries, List<Payload> copies, Runnable onDurable) {
        boolean accepted = wal.repair(entries, copies, () -> inbox.execute(onDurable));
        Check.that(accepted, "the previous copies of damaged entries are not durable yet");
    }

    void send(ServerId to, EntryRequest request) {
        List<Payload> cached = wal.cached(request.first(), request.last());
        if (cached != null) {
            respond(to, request, limit(cached));
        } else if (!reading.contains(to)
                && wal.fetch(
                        request.first(),
                        request.last(),
                        BATCH_BYTES,
                        (read, payloads) ->
                                inbox.execute(() -> onFetched(to, request, read, payloads)))) {
            reading.add(to);
        }
    }

    private static List<Payload> limit(List<Payload> payloads) {
        int count = 1;
        long bytes = payloads.getFirst().size();
        while (count < payloads.size() && bytes + payloads.get(count).size() <= BATCH_BYTES) {
            bytes += payloads.get(count++).size();
        }
        return payloads.subList(0, count);
    }

    /** Sends what was read with the requested term: the files may hold older entries. */
    private void onFetched(
            ServerId to, EntryRequest request, Entries read, List<Payload> payloads) {
        reading.remove(to);
        int count = 0;
        while (count < read.count() && read.term(read.first() + count) == request.entryTerm()) {
            count++;
        }
        respond(to, request, payloads.subList(0, count));
    }

    private void respond(ServerId to, EntryRequest request, List<Payload> payloads) {
        Availability has = payloads.isEmpty() ? Availability.UNKNOWN : Availability.INTACT;
        peers.send(to, new EntryResponse(request.first(), request.entryTerm(), has, payloads));
    }
}
