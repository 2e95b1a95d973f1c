package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.rpc.ServingTable.Action;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.LocalTokens;
import io.jangada.server.etcd.state.ReadinessText;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServingState;

import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Takes the calls that arrive while a member is not ready, and starts, holds or rejects each as
 * {@link ServingTable} says. A call is decided on its event loop.
 */
final class HeldCalls {
    private static final System.Logger LOG = System.getLogger(HeldCalls.class.getName());

    private static final int CALLS_MAX = 4096;
    private static final long POLL_MILLIS = 10;

    /** For all held calls together, which must leave the member the CPU to become ready. */
    private static final int POLLS_PER_MILLI_MAX = 8;

    /** Within the timeout of etcdctl. */
    private static final long REPLAY_MILLIS_MAX = 2000;

    private static final long REPLAY_POLL_MILLIS = 20;

    private final Replica replica;
    private final LocalFallback fallback;
    private final long lastIndexAtStart;
    private final Semaphore permits = new Semaphore(CALLS_MAX);
    private final ReturningCalls returningCalls = new ReturningCalls(ReturningCalls.ARRIVALS);

    HeldCalls(Replica replica, LocalFallback fallback) {
        this.replica = replica;
        this.fallback = fallback;
        this.lastIndexAtStart = replica.status().lastLogIndex();
    }

    /**
     * Returns whether the call was let through as a read of this member's store. A client whose
     * stream was ended has logged in again, and must not lose these reads with its old token.
     */
    static boolean isLocalRead(CallContext call) {
        return call.attachment() == Action.READ_LOCALLY;
    }

    /** Ends the call, or runs {@code next}, now or later. */
    void hold(ServiceCall call, MethodRules rules, ServingState state, Runnable next) {
        Held held = new Held(call, rules, next, System.nanoTime());
        if (state.isReadable()
                && rules.is(Trait.DECIDED_BY_REQUEST)
                && call.clientKind().failsOver()) {
            call.awaitRequest(() -> start(held));
        } else {
            start(held);
        }
    }

    private record Held(ServiceCall call, MethodRules rules, Runnable next, long startNanos) {}

    private void start(Held held) {
        ServingState state = replica.serving();
        Action action = decide(held, state, 0);
        if (action != Action.HOLD) {
            conclude(held, state, action);
        } else if (permits.tryAcquire()) {
            schedulePoll(held);
        } else {
            conclude(held, state, state.isReadable() ? Action.START : Action.REJECT);
        }
    }

    private void schedulePoll(Held held) {
        int heldCalls = CALLS_MAX - permits.availablePermits();
        long delayMillis = Math.max(POLL_MILLIS, heldCalls / POLLS_PER_MILLI_MAX);
        Future<?> _ = held.call.schedule(() -> poll(held), delayMillis, TimeUnit.MILLISECONDS);
    }

    private void poll(Held held) {
        ServingState state = replica.serving();
        Action action =
                held.call.isClosed()
                        ? Action.REJECT
                        : decide(held, state, System.nanoTime() - held.startNanos);
        if (action == Action.HOLD) {
            schedulePoll(held);
        } else {
            permits.release();
            conclude(held, state, action);
        }
    }

    private Action decide(Held held, ServingState state, long heldNanos) {
        ServiceCall call = held.call;
        MethodRules rules = held.rules;
        if (ServingTable.isExempt(state, rules)) {
            return Action.START;
        }
        if (state.isReadable()) {
            return ServingTable.whileReadable(
                    state,
                    rules,
                    call.clientKind(),
                    CallChecks.requiresLeader(call, rules),
                    call.firstRequest());
        }
        if (ServingTable.isBackupOfCorruptStore(state, rules)) {
            return Action.REJECT;
        }
        Readiness local = fallback.prepare(call);
        if (rules.is(Trait.BACKUP_OR_HASH)
                && local.cause() == Cause.UNVERIFIED
                && !state.isAboutToServe()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "refusing a backup or hash without a quorum: " + withAdvice(local));
        }
        return ServingTable.whileUnreadable(state, rules, call.clientKind(), local, heldNanos);
    }

    private void conclude(Held held, ServingState state, Action action) {
        if (action == Action.READ_LOCALLY) {
            held.call.attach(action);
        }
        boolean isRejected =
                action == Action.REJECT
                        || (action == Action.REJECT_AT_FIRST && !keepsReturning(held.call));
        held.call.run(isRejected ? () -> held.call.abort(rejection(held, state)) : held.next);
    }

    private boolean keepsReturning(ServiceCall call) {
        // The Go client logs in before each stream, so its login does the waiting.
        String token = RequestHeaders.token(call.headers());
        boolean loggedInHere =
                call.clientKind() == ClientKind.GO && token != null && LocalTokens.isLocal(token);
        return returningCalls.onArrival(
                new ReturningCalls.Id(call.clientAddress(), Objects.hashCode(call.firstRequest())),
                loggedInHere || call.hasAwaitedConnection(),
                System.nanoTime());
    }

    /**
     * An operator asks one member for a backup or a hash, so that error gives the reason. It stays
     * retriable, because a program may have other endpoints.
     */
    private Status rejection(Held held, ServingState state) {
        if (!held.rules.is(Trait.BACKUP_OR_HASH) || state.trust() == StoreTrust.DISPUTED) {
            return ServingTable.refusal(state);
        }
        Readiness local = fallback.prepare(held.call);
        return EtcdError.BEHIND.because(
                local.cause() == Cause.UNVERIFIED ? withAdvice(local) : state.readiness().reason());
    }

    private static String withAdvice(Readiness unverified) {
        return unverified.reason()
                + "; ask another member, or start a majority; only if that is gone for good, run"
                + " \"jangada recover\"";
    }

    /**
     * Holds a request for the status while a restarted member may yet find in its own log that
     * authentication is enabled. The status is served in every state, so nothing else holds it.
     */
    void holdDuringReplay(ServiceCall call, Runnable next, long heldMillis) {
        ServingState state = replica.serving();
        if (call.isClosed() || hasReplayed(state)) {
            call.run(next);
        } else if (heldMillis < REPLAY_MILLIS_MAX) {
            Runnable poll = () -> holdDuringReplay(call, next, heldMillis + REPLAY_POLL_MILLIS);
            Future<?> _ = call.schedule(poll, REPLAY_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            call.abort(EtcdError.BEHIND.because(ReadinessText.describe(state.readiness())));
        }
    }

    /** Without a leader, a member applies only what it knew to be committed, and only if asked. */
    private boolean hasReplayed(ServingState state) {
        return state.hasCaughtUp()
                || state.isAuthEnabled()
                || replica.status().lastApplied() >= lastIndexAtStart
                || (!state.hasLeader()
                        && replica.node().loadLocalState().cause() != Cause.CATCHING_UP);
    }
}
