package io.jangada.transport.internal.codec;

import io.jangada.raft.Message;

import org.jspecify.annotations.Nullable;

/**
 * The three connections to each peer. Keeping them separate lets heartbeats and votes overtake
 * appends, and keeps snapshot chunks from delaying either.
 */
public enum ConnectionType {
    /**
     * Small messages: votes, heartbeats, acknowledgements, read index requests and snapshot offers.
     */
    CONTROL(1),
    /** Messages with entries or commands. */
    APPEND(2),
    /** Snapshot chunks and the requests for them. */
    SNAPSHOT(3);

    private final int code;

    ConnectionType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the type with this wire code, or null if there is none. */
    public static @Nullable ConnectionType ofCode(int code) {
        for (ConnectionType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    /**
     * Whether the Raft core's messages use this connection. A peer counts as connected without the
     * snapshot connection, and a download retries lost chunks by itself.
     */
    public boolean carriesRaftMessages() {
        return this != SNAPSHOT;
    }

    /**
     * Index 0 with a term stands for an exchange about the applied index. Leadership transfers wait
     * for it, so it must not wait for chunks or for their connection.
     */
    private static ConnectionType ofChunk(long index, long term) {
        return index == 0 && term > 0 ? CONTROL : SNAPSHOT;
    }

    /** Returns the connection that carries {@code message}. */
    public static ConnectionType of(Message message) {
        return switch (message) {
            case Message.AppendEntries ignored -> APPEND;
            case Message.Forward ignored -> APPEND;
            case Message.FetchSnapshot fetch ->
                    ofChunk(fetch.lastIncludedIndex(), fetch.lastIncludedTerm());
            case Message.SnapshotChunk chunk ->
                    ofChunk(chunk.lastIncludedIndex(), chunk.lastIncludedTerm());
            case Message.PreVote ignored -> CONTROL;
            case Message.PreVoteReply ignored -> CONTROL;
            case Message.RequestVote ignored -> CONTROL;
            case Message.RequestVoteReply ignored -> CONTROL;
            case Message.AppendAccepted ignored -> CONTROL;
            case Message.AppendRejected ignored -> CONTROL;
            case Message.Heartbeat ignored -> CONTROL;
            case Message.HeartbeatReply ignored -> CONTROL;
            case Message.TimeoutNow ignored -> CONTROL;
            case Message.InstallSnapshot ignored -> CONTROL;
            case Message.ChangeMembers ignored -> CONTROL;
            case Message.ChangeMembersReply ignored -> CONTROL;
            case Message.ReadIndex ignored -> CONTROL;
            case Message.ReadIndexReply ignored -> CONTROL;
        };
    }
}
