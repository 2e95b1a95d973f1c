package io.jangada.node.internal.member;

import io.jangada.node.Config;
import io.jangada.node.RaftCodec;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/** Keeps commands out of the log that this member or a peer cannot decode. Thread-safe. */
final class CommandValidator {
    private final @Nullable RaftCodec<?> codec;
    private final int commandBytesMax;
    private final PeerCodecs peers;

    /** Also publishes the member's codecs for its transport. */
    CommandValidator(@Nullable RaftCodec<?> codec, Member<?> member) {
        Config config = member.context.config();
        boolean sessions = member.context.applier().entries().sessions().hasCodec();
        this.codec = codec;
        this.commandBytesMax = config.commandBytesMax();
        this.peers = new PeerCodecs(config.self(), supportOf(codec, sessions), member::members);
        member.context.inbox().publishCodecs(peers);
    }

    /**
     * Returns false if too few peers have connected to tell. An oversized command is refused later,
     * without being parsed.
     *
     * @throws IllegalArgumentException if a member cannot decode the command
     */
    boolean admit(Bytes command) {
        return codec == null
                || command.size() > commandBytesMax
                || peers.admit(codec.versionOf(command));
    }

    PeerCodecs peers() {
        return peers;
    }

    /** {@code codec} is null unless the state machine is typed. */
    static CodecSupport supportOf(@Nullable RaftCodec<?> codec, boolean sessions) {
        return codec == null
                ? new CodecSupport("", 1, sessions)
                : new CodecSupport(codec.name(), codec.version(), sessions);
    }
}
