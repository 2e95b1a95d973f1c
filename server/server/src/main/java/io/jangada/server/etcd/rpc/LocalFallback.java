package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Decides when a backup, a hash or a login is served from this member's own store, without a
 * linearizable read. The recovery from a lost quorum begins with these calls. Thread-safe.
 */
public final class LocalFallback {
    public static final String LOGIN = "etcdserverpb.Auth/Authenticate";
    static final String BACKUP = "etcdserverpb.Maintenance/Snapshot";

    private static final Set<String> STORE_READS =
            Set.of(BACKUP, "etcdserverpb.Maintenance/Hash", "etcdserverpb.Maintenance/HashKV");

    private static final long POLL_MILLIS = 50;

    private static final Readiness AWAITS_QUORUM =
            Readiness.notReady(Cause.NO_LEADER, "this member may yet reach a quorum");

    private final Replica replica;
    private final ServerReadiness readiness;

    public LocalFallback(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
    }

    static boolean isBackupOrHash(String method) {
        return STORE_READS.contains(method);
    }

    /**
     * Returns whether the call can be served locally, and loads the store if only that is missing.
     */
    Readiness prepare(String method, CallContext call) {
        boolean due =
                method.equals(LOGIN) ? isLoginDue(call) : isBackupOrHash(method) && isCutOff();
        return due ? readiness.loadLocalState() : AWAITS_QUORUM;
    }

    /**
     * A member that keeps lost entries never reaches a quorum again, and its store has to be saved.
     */
    private boolean isCutOff() {
        return readiness.isQuorumLost() || replica.node().bootGuard().divergence() != null;
    }

    /** etcdctl logs in even for a status, and gives the login only two seconds. */
    private boolean isLoginDue(CallContext call) {
        return isCutOff()
                || (!replica.hasCaughtUp()
                        && replica.leader() == null
                        && call.clientKind() == ClientKind.GO);
    }

    /**
     * Makes a linearizable read, unless the quorum is lost before it ends. Exactly one of the
     * callbacks runs, on any thread.
     */
    public void readOrFallBack(
            String method, CallContext call, Consumer<ReadOutcome> onRead, Runnable onLocal) {
        if (prepare(method, call).isReady()) {
            onLocal.run();
            return;
        }
        AtomicBoolean decided = new AtomicBoolean();
        Runnable poll =
                () -> {
                    if (prepare(method, call).isReady() && !decided.getAndSet(true)) {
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
