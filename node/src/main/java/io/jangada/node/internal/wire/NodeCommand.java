package io.jangada.node.internal.wire;

import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;

/**
 * A log entry that changes the {@link NodeState} and that the state machine does not see. It is not
 * deduplicated, so applying it twice must be harmless.
 *
 * <p>It is a COMMAND payload whose first 24 bytes, in the place of a {@link ProposalId}, are three
 * big-endian longs: 0, the cluster version and the type. No member has the id 0, so release 0.4.0
 * stops at such an entry before its state machine sees it.
 *
 * @param clusterVersion the cluster version that a member must support to apply the command
 */
public record NodeCommand(int clusterVersion, int type, Bytes body) {
    /**
     * Raises the cluster version to {@link #clusterVersion}; see {@link NodeState#raiseCommand}.
     */
    public static final int RAISE_VERSION = 1;

    /** Ends idle client sessions; see {@link NodeState#expireSessionsCommand}. */
    public static final int EXPIRE_SESSIONS = 2;

    /** Whether a COMMAND payload is a node command. */
    public static boolean isNodeCommand(Payload payload) {
        return payload.size() >= ProposalId.BYTES && payload.bytes().buffer().getLong() == 0;
    }

    /** Decodes a payload for which {@link #isNodeCommand} is true. */
    public static NodeCommand of(Payload payload) {
        ByteBuffer header = payload.bytes().slice(Long.BYTES, ProposalId.BYTES).buffer();
        return new NodeCommand(
                Math.toIntExact(header.getLong()),
                Math.toIntExact(header.getLong()),
                ProposalId.command(payload));
    }

    public Payload toPayload() {
        ByteBuffer buffer = ByteBuffer.allocate(ProposalId.BYTES + body.size());
        buffer.putLong(0).putLong(clusterVersion).putLong(type);
        body.writeTo(buffer);
        return new Payload(Payload.Kind.COMMAND, Bytes.owned(buffer.array()));
    }
}
