package io.jangada.node.internal.wire;

import io.jangada.raft.Message;

/** The kinds of frames that a transport keeps apart, so that large ones delay no small ones. */
public enum TrafficClass {
    /** Entries and forwarded commands. */
    APPEND,
    /** Small messages. They include progress messages, for which a leadership transfer waits. */
    CONTROL,
    /** Snapshot chunks, the requests for them, and repairs. */
    BULK;

    /** Classifies a frame by its message alone, without decoding its payloads. */
    public static TrafficClass of(Message message) {
        return switch (message) {
            case Message.AppendEntries _, Message.Forward _ -> APPEND;
            case Message.FetchSnapshot fetch ->
                    ofChunk(fetch.lastIncludedIndex(), fetch.lastIncludedTerm());
            case Message.SnapshotChunk chunk ->
                    ofChunk(chunk.lastIncludedIndex(), chunk.lastIncludedTerm());
            default -> CONTROL;
        };
    }

    /** A progress message names the leader's term, and a repair message names none. */
    private static TrafficClass ofChunk(long index, long term) {
        return index == PeerCodec.NO_SNAPSHOT && term > 0 ? CONTROL : BULK;
    }
}
