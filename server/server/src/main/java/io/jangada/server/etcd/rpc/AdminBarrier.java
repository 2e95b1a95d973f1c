package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.ServiceCall;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;

import java.util.function.Consumer;

/**
 * Makes an administrative call wait for a linearizable read before its token and its rights are
 * checked. A member that lags or is cut off may not know yet that authentication was enabled, a
 * role revoked or a password changed. Without a quorum, a {@link LocalBackup} and a hash go on with
 * the users of this store; see {@link LocalFallback}.
 *
 * <p>Reads and writes of keys need no such barrier: they are authorized by the state that they read
 * or change, which refuses a token that was checked against older users and roles.
 */
final class AdminBarrier {
    private static final System.Logger LOG = System.getLogger(AdminBarrier.class.getName());

    private final Replica replica;
    private final LocalFallback fallback;

    AdminBarrier(Replica replica) {
        this.replica = replica;
        this.fallback = new LocalFallback(replica);
    }

    /** The read begins when the request is complete, since a client can delay that at will. */
    void hold(ServiceCall call, Runnable next) {
        call.awaitRequest(() -> awaitCurrentState(call, next));
    }

    private void awaitCurrentState(ServiceCall call, Runnable next) {
        String method = call.method().name();
        Consumer<ReadOutcome> onRead = outcome -> call.execute(() -> proceed(call, outcome, next));
        if (LocalFallback.isBackupOrHash(method)) {
            fallback.readOrFallBack(
                    method,
                    call,
                    onRead,
                    () -> call.execute(() -> call.run(() -> proceedLocally(call, next))));
        } else {
            call.submitToNode(() -> replica.read(onRead));
        }
    }

    private void proceedLocally(ServiceCall call, Runnable next) {
        boolean backup = call.method().name().equals(LocalFallback.BACKUP);
        if (backup && !LocalBackup.isRequested(call)) {
            throw LocalBackup.refusal("this member reaches no quorum").asRuntimeException();
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "this member reaches no quorum, and handles a request for a %s with its own store at revision %s; the data may be stale"
                        .formatted(backup ? "backup" : "hash", replica.store().revision()));
        next.run();
    }

    private static void proceed(ServiceCall call, ReadOutcome outcome, Runnable next) {
        switch (outcome) {
            case ReadOutcome.Ready _ -> call.run(next);
            case ReadOutcome.Refused(Reason reason) -> call.abort(EtcdError.of(reason).status());
        }
    }
}
