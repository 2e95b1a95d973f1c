package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.ServiceCall;
import io.jangada.kv.auth.AuthStore;
import io.jangada.node.Readiness;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ReadinessText;
import io.jangada.server.etcd.state.Replica;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds a request for the status while a restarted member may yet find in its own log that
 * authentication is enabled. The status is served in every state, so nothing else holds it.
 */
final class ReplayGate {
    private static final long POLL_MILLIS = 20;

    /** Two seconds, within the timeout of etcdctl. */
    private static final int POLLS_MAX = 100;

    private final Replica replica;
    private final Supplier<AuthStore> auth;
    private final long lastIndexAtStart;

    ReplayGate(Replica replica, Supplier<AuthStore> auth) {
        this.replica = replica;
        this.auth = auth;
        this.lastIndexAtStart = replica.status().lastLogIndex();
    }

    void hold(ServiceCall call, Runnable next) {
        poll(call, next, POLLS_MAX);
    }

    private void poll(ServiceCall call, Runnable next, int pollsLeft) {
        if (call.isClosed() || hasReplayed()) {
            call.run(next);
        } else if (pollsLeft > 0) {
            Future<?> _ =
                    call.schedule(
                            () -> poll(call, next, pollsLeft - 1),
                            POLL_MILLIS,
                            TimeUnit.MILLISECONDS);
        } else {
            String reason = ReadinessText.describe(replica.readiness().current());
            call.abort(
                    EtcdError.BEHIND
                            .status()
                            .withDescription(EtcdError.BEHIND.text() + ": " + reason));
        }
    }

    /** Without a leader, a member applies only what it knew to be committed, and only if asked. */
    private boolean hasReplayed() {
        return replica.hasCaughtUp()
                || auth.get().isEnabled()
                || replica.status().lastApplied() >= lastIndexAtStart
                || (replica.leader() == null
                        && replica.readiness().loadLocalState().cause()
                                != Readiness.Cause.CATCHING_UP);
    }
}
