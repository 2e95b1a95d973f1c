package io.jangada.simtools.explore.model;

import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.protocol.ProtocolOutput;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.internal.check.Check;

import java.util.Arrays;
import java.util.List;

/** The driver's half of a repair in the model: reads and stores copies of one entry. */
final class ModelCopies {
    private ModelCopies() {}

    /** Returns the response of a server whose log holds the requested entry. */
    static RepairMessage read(ModelDisk disk, RepairMessage.EntryRequest request) {
        Payload copy = payloadOf(disk.log()[(int) request.first() - 1]);
        return new RepairMessage.EntryResponse(
                request.first(),
                request.entryTerm(),
                RepairMessage.Availability.INTACT,
                List.of(copy));
    }

    /** Attaches the payloads to an AppendEntries, from which its receiver may take a copy. */
    static PeerMessage withPayloads(PeerMessage body) {
        if (body instanceof PeerMessage.Core core
                && core.message() instanceof Message.AppendEntries append) {
            long[] entries = PackedEntry.all(append.entries());
            return new PeerMessage.Core(
                    append, Arrays.stream(entries).mapToObj(ModelCopies::payloadOf).toList());
        }
        return body;
    }

    private static Payload payloadOf(long entry) {
        int size = PackedEntry.size(entry);
        return size == 0
                ? Payload.NO_OP
                : new Payload(Payload.Kind.COMMAND, Bytes.owned(new byte[size]));
    }

    /** The model's disk still knows the damaged entry, so storing a copy only compares the two. */
    static ProtocolInput store(ModelDisk disk, ProtocolOutput.StoreCopies copies) {
        Entries entries = copies.entries();
        Check.that(
                PackedEntry.all(entries)[0] == disk.log()[(int) entries.first() - 1],
                "a damaged entry is replaced with a different one");
        return new ProtocolInput.CopiesStored(entries, copies.payloads(), copies.source());
    }
}
