package io.jangada.embedded.internal.member;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.RaftOutcome;
import io.jangada.embedded.RaftProposer;
import io.jangada.embedded.internal.Arguments;
import io.jangada.node.RaftCodec;
import io.jangada.node.StateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.node.session.RequestId;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Passes commands to the node, and rejects those that do not fit its codec. Thread-safe. */
public final class ProposalSubmitter<R> {
    private final NodeRuntime<R> node;
    private final StateMachine<R> machine;

    /** Empty unless the state machine is typed. */
    private final String codecName;

    ProposalSubmitter(NodeRuntime<R> node, StateMachine<R> machine) {
        this.node = node;
        this.machine = machine;
        this.codecName =
                machine instanceof TypedStateMachine<?, ?> typed ? typed.commandCodec().name() : "";
    }

    public CompletableFuture<RaftOutcome<R>> propose(Bytes command) {
        try {
            return node.propose(command).thenApply(NodeOutcomes::ofProposal);
        } catch (IllegalArgumentException undecodable) {
            return rejected(undecodable.getMessage());
        }
    }

    /** Makes one attempt in a session; see {@link NodeRuntime#proposeInOrder}. */
    public CompletableFuture<RaftOutcome<R>> attempt(RequestId id, Bytes command, boolean inOrder) {
        try {
            return (inOrder ? node.proposeInOrder(id, command) : node.propose(id, command))
                    .thenApply(NodeOutcomes::appliedOrThrow)
                    .exceptionally(NodeOutcomes::toOutcome);
        } catch (IllegalArgumentException undecodable) {
            return rejected(undecodable.getMessage());
        }
    }

    public <C> RaftProposer<C, R> proposer(
            Class<? extends TypedStateMachine<C, R>> type,
            Function<Bytes, CompletableFuture<RaftOutcome<R>>> propose) {
        if (!Arguments.requireNonNull("type", type).isInstance(machine)) {
            throw new IllegalArgumentException(
                    "the state machine is a %s, not a %s"
                            .formatted(machine.getClass().getName(), type.getName()));
        }
        RaftCodec<C> codec = type.cast(machine).commandCodec();
        return command -> encodeAnd(codec, command, propose);
    }

    public <C> CompletableFuture<RaftOutcome<R>> encodeAnd(
            RaftCodec<C> codec,
            C command,
            Function<Bytes, CompletableFuture<RaftOutcome<R>>> propose) {
        String name = Arguments.requireNonNull("codec", codec).name();
        Arguments.requireNonNull("command", command);
        if (!codecName.isEmpty()
                && !name.equals(codecName)
                && !name.equals(RaftCodec.ofBytes().name())) {
            return rejected(
                    "the command has the codec \"%s\", but the state machine has \"%s\""
                            .formatted(name, codecName));
        }
        Bytes encoded;
        try {
            encoded = codec.encode(command);
        } catch (IllegalArgumentException unencodable) {
            return rejected(unencodable.getMessage());
        }
        return propose.apply(encoded);
    }

    private CompletableFuture<RaftOutcome<R>> rejected(@Nullable String message) {
        return CompletableFuture.completedFuture(RaftExceptions.<R>toOutcome(invalid(message)));
    }

    private static RaftException invalid(@Nullable String message) {
        return RaftExceptions.of(FailureReason.INVALID, String.valueOf(message));
    }
}
