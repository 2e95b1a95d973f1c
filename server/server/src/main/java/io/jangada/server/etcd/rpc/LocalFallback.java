package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.rpc.MethodRules.Kind;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServingState;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Decides when a backup, a hash or a login is served from this member's own store, without a
 * linearizable read. The recovery from a lost quorum begins with these calls. Thread-safe.
 */
public final class LocalFallback {
    private static final long POLL_MILLIS = 50;

    private static final Readiness AWAITS_QUORUM =
            Readiness.notReady(Cause.NO_LEADER, "this member may yet reach a quorum");

    private final Replica replica;

    public LocalFallback(Replica replica) {
        this.replica = replica;
    }

    /**
     * Returns whether the call can be served locally, and loads the store if only that is missing.
     */
    Readiness prepare(Kind kind, CallContext call) {
        ServingState state = replica.serving();
        // A member that keeps lost entries never reaches a quorum again, and its store has to be
        // saved.
        boolean isCutOff = state.isQuorumLost() || replica.node().bootGuard().divergence() != null;
        boolean due =
                switch (kind) {
                    case BACKUP, HASH -> isCutOff;
                    // etcdctl logs in even for a status, and gives the login only two seconds.
                    case LOGIN ->
                            isCutOff
                                    || (!state.hasCaughtUp()
                                            && !state.hasLeader()
                                            && call.clientKind() == ClientKind.GO);
                    default -> false;
                };
        return due ? replica.node().loadLocalState() : AWAITS_QUORUM;
    }

    /**
     * Makes a linearizable read, unless the quorum is lost before it ends. Exactly one of the
     * callbacks runs, on any thread.
     */
    public void readOrFallBack(
            Kind kind, CallContext call, Consumer<ReadOutcome> onRead, Runnable onLocal) {
        if (prepare(kind, call).isReady()) {
            onLocal.run();
            return;
        }
        AtomicBoolean decided = new AtomicBoolean();
        Runnable poll =
                () -> {
                    if (prepare(kind, call).isReady() && !decided.getAndSet(true)) {
                        onLocal.run();
                    }
                };
        Future<?> polls = call.repeat(poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        Consumer<ReadOutcome> decide =
                outcome -> {
                    polls.cancel(false);
                    if (!decided.getAndSet(true)) {
                        onRead.accept(outcome);
                    }
                };
        call.submitToNode(() -> replica.read(decide));
    }
}
