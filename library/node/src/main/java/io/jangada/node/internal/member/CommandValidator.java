package io.jangada.node.internal.member;

import io.jangada.node.Config;
import io.jangada.node.RaftCodec;
import io.jangada.node.StateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Keeps commands out of the log that this member or a peer cannot decode. Thread-safe. */
final class CommandValidator {
    private final @Nullable RaftCodec<?> codec;
    private final boolean hasVersions;
    private final int commandBytesMax;
    private final PeerCodecs peers;

    CommandValidator(Config config, StateMachine<?> machine, PeerCodecs peers) {
        this.codec = codecOf(machine);
        this.commandBytesMax = config.commandBytesMax();
        this.peers = peers;
        this.hasVersions = codec != null && codec.version() > 1;
    }

    /**
     * Returns false if too few peers have connected to tell. An oversized command is refused later,
     * without being parsed.
     *
     * @param declaredVersion the version that the command needs by its sender's codec, or 1
     * @throws IllegalArgumentException if a member cannot decode the command
     */
    boolean admit(Bytes command, int declaredVersion) {
        if (codec == null || command.size() > commandBytesMax) {
            return true;
        }
        if (declaredVersion > codec.version()) {
            peers.requireVersion(declaredVersion);
        }
        int version;
        try {
            version = codec.versionOf(command);
        } catch (IllegalArgumentException undecodable) {
            throw new IllegalArgumentException(
                    undecodable.getMessage() + peers.adviseUpgrade(), undecodable);
        }
        return peers.admit(version);
    }

    /** Whether a command may need a later version of the codec than the first. */
    boolean hasVersions() {
        return hasVersions;
    }

    /** Returns the version of the codec that an admitted command needs. */
    int versionOf(PendingProposal<?> pending) {

        Bytes command = commandOf(pending);
        return command == null || codec == null ? 1 : codec.versionOf(command);
    }

    /** Returns the application's command, or null if the proposal opens or closes a session. */
    static @Nullable Bytes commandOf(PendingProposal<?> pending) {
        if (!pending.inSession) {
            return pending.command;
        }
        return SessionCommand.decode(pending.command) instanceof SessionCommand.Request request
                ? request.command()
                : null;
    }

    /** Returns null unless the state machine is typed. */
    private static @Nullable RaftCodec<?> codecOf(StateMachine<?> machine) {
        return machine instanceof TypedStateMachine<?, ?> typed
                ? Objects.requireNonNull(typed.commandCodec(), "commandCodec() returned null")
                : null;
    }

    static CodecSupport supportOf(StateMachine<?> machine, boolean sessions) {
        RaftCodec<?> codec = codecOf(machine);
        boolean timers = machine instanceof TimedStateMachine;
        return codec == null
                ? new CodecSupport("", 1, sessions, timers)
                : new CodecSupport(codec.name(), codec.version(), sessions, timers);
    }
}
