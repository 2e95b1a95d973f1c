package io.jangada.server.etcd.rpc;

import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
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
    private static final MethodRules LOGIN = MethodRules.of(AuthGrpc.getAuthenticateMethod());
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
    Readiness prepare(MethodRules rules, CallContext call) {
        ServingState state = replica.serving();
        // A member that keeps lost entries never reaches a quorum again, and its store has to be
        // saved.
        boolean isCutOff = state.isQuorumLost() || replica.node().bootGuard().divergence() != null;
        // etcdctl logs in even for a status, and gives the login only two seconds.
        boolean isStartingAlone =
                !state.hasCaughtUp() && !state.hasLeader() && call.clientKind() == ClientKind.GO;
        boolean due =
                rules.is(Trait.LOGIN)
                        ? isCutOff || isStartingAlone
                        : isCutOff && rules.is(Trait.BACKUP_OR_HASH);
        return due ? replica.node().loadLocalState() : AWAITS_QUORUM;
    }

    /** See {@link #readOrFallBack}. */
    public void readForLogin(CallContext call, Consumer<ReadOutcome> onRead, Runnable onLocal) {
        readOrFallBack(LOGIN, call, onRead, onLocal);
    }

    /**
     * Makes a linearizable read, unless the quorum is lost before it ends. Exactly one of the
     * callbacks runs, on any thread.
     */
    void readOrFallBack(
            MethodRules rules, CallContext call, Consumer<ReadOutcome> onRead, Runnable onLocal) {
        if (prepare(rules, call).isReady()) {
            onLocal.run();
            return;
        }
        AtomicBoolean decided = new AtomicBoolean();
        Runnable poll =
                () -> {
                    if (prepare(rules, call).isReady() && !decided.getAndSet(true)) {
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
