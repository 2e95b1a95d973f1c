package io.jangada.server.etcd.rpc;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.Replica;
import io.netty.util.AsciiString;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Implements etcd's require-leader option, the metadata {@code hasleader}. Such a call is rejected
 * at once while no leader is known. A long-lived call is aborted when there has been no leader for
 * a while, because a partitioned member would never see the event that it waits for.
 */
final class RequireLeaderGate {
    /** A call is aborted after more than this many consecutive checks without a leader. */
    private static final int LEADERLESS_CHECKS_MAX = 3;

    private final Replica replica;
    private final long electionTimeoutNanos;

    RequireLeaderGate(Replica replica, Duration electionTimeout) {
        this.replica = replica;
        this.electionTimeoutNanos = electionTimeout.toNanos();
    }

    /**
     * The Go client logs in before each stream, with that stream's metadata. Only the stream can
     * tell its application that there is no leader.
     */
    static boolean requiresLeader(String method, CallContext call) {
        AsciiString option = RequestHeaders.value(call.headers(), RequestHeaders.HAS_LEADER);
        return option != null
                && option.contentEquals("true")
                && !(method.equals(LocalFallback.LOGIN) && call.clientKind() == ClientKind.GO);
    }

    /** Throws the call's status if it requires a leader and there is none. */
    void check(ServiceCall call, MethodRules rules) {
        if (!requiresLeader(rules.name(), call)) {
            return;
        }
        if (replica.leader() == null) {
            throw EtcdError.NO_LEADER.exception();
        }
        if (rules.waitsForEvents()) {
            abortWithoutLeader(call);
        }
    }

    private void abortWithoutLeader(ServiceCall call) {
        Runnable check =
                new Runnable() {
                    private int leaderless;

                    @Override
                    public void run() {
                        leaderless = replica.leader() == null ? leaderless + 1 : 0;
                        if (leaderless > LEADERLESS_CHECKS_MAX) {
                            call.abort(EtcdError.NO_LEADER.status());
                        }
                    }
                };
        Future<?> checks = call.repeat(check, electionTimeoutNanos, TimeUnit.NANOSECONDS);
        call.whenEnded(() -> checks.cancel(false));
    }
}
