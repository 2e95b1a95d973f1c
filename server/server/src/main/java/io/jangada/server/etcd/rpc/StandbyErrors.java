package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ServingState;
import io.jangada.server.etcd.state.StandbyGate;

import java.time.Duration;
import java.util.Objects;

/**
 * Refuses the calls that a standby or a fenced cluster does not serve, each in the form that makes
 * its client try the other cluster. See frontend/DESIGN.md. Called on the calls' event loops.
 */
final class StandbyErrors {
    /** Twice Patroni's default TTL, within which it has to reach the promoted cluster. */
    private static final Duration PATRONI_ARRIVAL = Duration.ofMinutes(1);

    private final StandbyGate gate;
    private final ReturningCalls returningCalls = new ReturningCalls(ReturningCalls.ARRIVALS);

    StandbyErrors(StandbyGate gate) {
        this.gate = gate;
    }

    /** Throws the status of a call that a read-only cluster refuses, whatever its request. */
    void check(ServingState state, MethodRules rules, CallContext call) {
        ClientKind client = call.clientKind();
        if (client == ClientKind.PATRONI && rules.is(Trait.MEMBER_LIST)) {
            // Patroni replaces its endpoints with the first member list that it gets.
            throw explain().asRuntimeException();
        }
        if (rules.is(Trait.KEEP_ALIVE)) {
            // Its dismissal is late, so not every attempt has waited for its connection.
            throw refuse(call, rules.name(), /* hasAwaitedConnection= */ true);
        }
        // Only the source's leader knows how long a lease has left.
        if (ServingTable.isStoppedByFence(state, rules.name(), client)
                || (rules.is(Trait.TIME_TO_LIVE) && client != ClientKind.STANDBY)) {
            throw refuse(call, rules.name());
        }
        String missing =
                rules.is(Trait.READS_STORE) && !gate.isFenced() ? gate.missingCopy() : null;
        if (missing != null) {
            throw Status.UNAVAILABLE.withDescription("jangada: " + missing).asRuntimeException();
        }
    }

    /**
     * Throws if a renewal without a valid token may come from the other cluster. Patroni 3.0 gives
     * up its lock when such a renewal fails, but repeats it after this error, while its watch logs
     * in.
     */
    void checkRenewalOfPatroni(CallContext call) {
        if (gate.isActive()) {
            call.refuseWithoutResponse();
        } else if (!gate.wasPromotedWithin(PATRONI_ARRIVAL)) {
            return;
        }
        throw Status.UNAVAILABLE
                .withDescription("jangada: the token is not from this cluster; log in again")
                .asRuntimeException();
    }

    /**
     * Returns the error of a call that had no effect.
     *
     * @param request has the same hash code in each attempt of the call
     */
    StatusRuntimeException refuse(CallContext call, Object request) {
        return refuse(call, request, call.hasAwaitedConnection());
    }

    private StatusRuntimeException refuse(
            CallContext call, Object request, boolean hasAwaitedConnection) {
        ClientKind client = call.clientKind();
        if (client == ClientKind.PATRONI) {
            call.refuseWithoutResponse();
        }
        boolean isSentAway =
                gate.isFenced()
                        || (client == ClientKind.GO
                                && !hasNoOtherCluster(call, request, hasAwaitedConnection));
        if (!isSentAway) {
            return explain().asRuntimeException();
        }
        if (client.isBalancedByGrpc()) {
            gate.onClientSentAway();
        }
        return behind().asRuntimeException();
    }

    /**
     * The Go client repeats a write only after a text that hides the reason, so a call gets the
     * reason once it keeps coming back.
     */
    private boolean hasNoOtherCluster(
            CallContext call, Object request, boolean hasAwaitedConnection) {
        if (gate.isBeingPromoted()) {
            return false; // Both clusters refuse writes for a moment.
        }
        return returningCalls.onArrival(call, request, hasAwaitedConnection);
    }

    private Status explain() {
        return gate.isFenced()
                ? behind()
                : Status.FAILED_PRECONDITION.withDescription(
                        "jangada: "
                                + describeStandby()
                                + "; send the request there, or promote the standby");
    }

    private Status behind() {
        String reason = gate.isFenced() ? gate.missingCopy() : null;
        return EtcdError.BEHIND.because(
                Objects.requireNonNullElseGet(reason, this::describeStandby));
    }

    private String describeStandby() {
        return "this cluster is a read-only standby of " + gate.source();
    }
}
