package io.jangada.sim.check;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;

import org.jspecify.annotations.Nullable;

/**
 * I20: a member sends an entry with the payload that was first appended, so corruption never
 * spreads.
 */
final class PayloadIntegrity extends Invariant {
    PayloadIntegrity() {
        super("I20");
    }

    @Override
    @Nullable String onSend(ClusterView cluster, ShadowMember server, Frame frame) {
        if (!(frame.message() instanceof Message.AppendEntries append)) {
            return PeerCodec.decode(frame) instanceof PeerMessage.Repair repair
                            && repair.message() instanceof RepairMessage.EntryResponse copies
                    ? checkCopies(cluster, server, copies)
                    : null;
        }
        Entries entries = append.entries();
        for (int i = 0; i < entries.count(); i++) {
            long index = entries.first() + i;
            if (!wasAppended(cluster, index, entries.term(index), frame.payloads().get(i))) {
                return describe(server, index, entries.term(index));
            }
        }
        return null;
    }

    private static @Nullable String checkCopies(
            ClusterView cluster, ShadowMember server, RepairMessage.EntryResponse copies) {
        for (int i = 0; i < copies.payloads().size(); i++) {
            long index = copies.first() + i;
            if (!wasAppended(cluster, index, copies.entryTerm(), copies.payloads().get(i))) {
                return describe(server, index, copies.entryTerm());
            }
        }
        return null;
    }

    private static boolean wasAppended(
            ClusterView cluster, long index, long term, Payload payload) {
        ClusterHistory.EntryDigest known = cluster.history().entry(index, term);
        return known != null && known.content() == ClusterHistory.contentDigest(payload);
    }

    private static String describe(ShadowMember server, long index, long term) {
        return "%s sent entry %d of term %d with a payload that was never appended for it"
                .formatted(server, index, term);
    }
}
