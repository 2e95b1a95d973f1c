package io.jangada.server.etcd.rpc;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.server.etcd.rpc.MethodRules.Trait;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ServingState;
import io.jangada.server.etcd.state.ServingState.Access;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Maps a member's state, a method and a kind of client to what happens to a call. It changes
 * nothing. {@code server/frontend/DESIGN.md} describes how each kind of client reacts.
 */
final class ServingTable {
    /** The Go client repeats the call by itself, and another member may serve it sooner. */
    private static final long GO_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LOCAL_LOAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Longer than a call that requires a leader takes to get the error that it has asked for. */
    private static final int PATIENCE_ELECTION_TIMEOUTS = 5;

    /** A short election timeout makes no large command faster, and that delays all members. */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /** What a member that is not ready does with a new call. */
    enum Action {
        START,
        /** Start it as a read of this member's store, which needs no leader. */
        READ_LOCALLY,
        HOLD,
        REJECT,
        /** Reject it until it keeps coming back, because its client has no other member. */
        REJECT_AT_FIRST
    }

    private ServingTable() {}

    /** Whether the call starts although the member is not ready. An operator needs these calls. */
    static boolean isExempt(ServingState state, MethodRules rules) {
        return rules.is(Trait.ALWAYS_SERVED)
                || (state.readiness().cause() == Cause.UNVERIFIED
                        && rules.is(Trait.RESOLVES_ALARM)
                        && !rules.is(Trait.BACKUP));
    }

    /**
     * Decides while the store can be read. Only a client that {@linkplain ClientKind#failsOver
     * fails over} is sent away. Another may repeat a refused call on the same member at once, and
     * leave only after a timeout, as Patroni does.
     *
     * @param request the call's first request, if that {@linkplain Trait#DECIDED_BY_REQUEST
     *     decides}
     */
    static Action whileReadable(
            ServingState state,
            MethodRules rules,
            ClientKind client,
            boolean requiresLeader,
            @Nullable Object request) {
        // The leader renews a lease without this member's log and store.
        if (!client.failsOver() || (rules.is(Trait.KEEP_ALIVE) && state.hasLeader())) {
            return Action.START;
        }
        if (isLocal(rules, request) && (state.hasLeader() || !requiresLeader)) {
            return request == null ? Action.START : Action.READ_LOCALLY;
        }
        if (state.cannotServe()) {
            // A client without another member gets what etcd gives it: this member's history, or
            // "no leader". The Go client hides every other error from its application. Java clients
            // always seem to wait for their connection, so they get no answer that ends a watch.
            return request instanceof WatchRequest
                            && !state.hasLeader()
                            && (client == ClientKind.GO || !requiresLeader)
                    ? Action.REJECT_AT_FIRST
                    : Action.REJECT;
        }
        // The node would keep the call until its timeout, but a held call can still be sent away.
        // Most elections are over sooner, and their calls need not be polled.
        boolean mayBeCutOff = state.unreadyNanos() >= state.electionTimeoutNanos() / 2;
        return mayBeCutOff && !requiresLeader && !rules.is(Trait.WATCH)
                ? Action.HOLD
                : Action.START;
    }

    private static boolean isLocal(MethodRules rules, @Nullable Object request) {
        return switch (request) {
            case null -> rules.is(Trait.LOCAL) || rules.is(Trait.BACKUP_OR_HASH);
            case RangeRequest range -> range.getSerializable();
            case TxnRequest txn -> RequestMapper.isSerializable(txn);
            case MemberListRequest list -> !list.getLinearizable();
            case KeyListRequest keys -> keys.getSerializable();
            case KeyUsageRequest usage -> usage.getSerializable();
            default -> false;
        };
    }

    /**
     * Decides while the store, the users and the member list may be empty, old or wrong. A call
     * waits only while the member is about to serve.
     *
     * @param local whether {@link LocalFallback} can serve the call
     */
    static Action whileUnreadable(
            ServingState state,
            MethodRules rules,
            ClientKind client,
            Readiness local,
            long heldNanos) {
        if (local.isReady()) {
            return Action.START;
        }
        if (local.cause() == Cause.CATCHING_UP
                || (rules.is(Trait.BACKUP_OR_HASH) && state.isAboutToServe())) {
            return heldNanos < LOCAL_LOAD_NANOS ? Action.HOLD : Action.REJECT;
        }
        long limitNanos = client == ClientKind.GO ? GO_HOLD_NANOS : state.graceNanos();
        return state.isAboutToServe() && heldNanos < limitNanos ? Action.HOLD : Action.REJECT;
    }

    /** A backup reads a fixed image, which only the alarm discredits. */
    static boolean isBackupOfCorruptStore(ServingState state, MethodRules rules) {
        return rules.is(Trait.BACKUP)
                && state.trust() != StoreTrust.TRUSTED
                && state.trust() != StoreTrust.UNCHECKED;
    }

    /**
     * A fenced cluster's data is about to be stale, so it serves no read either. The operator's
     * calls and those of the cluster that takes over pass.
     */
    static boolean isStoppedByFence(ServingState state, String method, ClientKind client) {
        return state.access() == Access.FENCED
                && client != ClientKind.STANDBY
                && Trait.FOR_APPLICATIONS.includes(method);
    }

    /**
     * Whether an open call ends because the cluster takes no writes. A list that has begun reads a
     * fixed revision, so it may finish. After a switchover the cluster is a standby, which renews
     * no lease and grants no lock.
     */
    static boolean endsAsReadOnly(
            ServingState state, MethodRules rules, ClientKind client, boolean startedWritable) {
        return (rules.isUnary() || rules.is(Trait.KEEP_ALIVE))
                ? startedWritable && state.isReadOnly()
                : rules.is(Trait.WAITS_FOR_EVENTS) && isStoppedByFence(state, rules.name(), client);
    }

    /**
     * Whether an open call ends on a member that cannot serve. All end at once when the store
     * cannot be read. While it merely falls behind, a call that its client resumes elsewhere ends
     * soon, and one whose end the application sees ends later.
     *
     * @param startedUnready a call that the member took although it could not serve has no better
     *     place
     */
    static boolean endsAsStale(
            ServingState state,
            MethodRules rules,
            ClientKind client,
            boolean startedUnready,
            long ageNanos) {
        if (rules.is(Trait.BACKUP)) {
            return isBackupOfCorruptStore(state, rules);
        }
        if (!state.isReadable()) {
            return true;
        }
        if (state.isSoleMember() || !rules.is(Trait.WAITS_FOR_EVENTS)) {
            return false; // No store is newer than a sole member's.
        }
        if (rules.is(Trait.KEEP_ALIVE)) {
            // Otherwise its renewals succeed, or the stream notices that they do not.
            return client.failsOver() && !state.hasLeader() && state.hasOutlastedElection();
        }
        // Jangada's client also queues for a lock again, with a new lease.
        boolean isResumed =
                client == ClientKind.JANGADA || (client.failsOver() && rules.is(Trait.WATCH));
        if (isResumed && !startedUnready) {
            return state.hasOutlastedElection();
        }
        return Math.min(state.unreadyNanos(), ageNanos)
                >= Math.max(
                        PATIENCE_ELECTION_TIMEOUTS * state.electionTimeoutNanos(),
                        PATIENCE_NANOS_MIN);
    }

    /**
     * Returns the error of a call that is sent away. A dispute is not retriable. In any other state
     * the client should try another member. A running member that has lost its leader says so,
     * because the others may have too.
     */
    static Status refusal(ServingState state) {
        EtcdError error =
                state.trust() == StoreTrust.DISPUTED ? EtcdError.CORRUPT : EtcdError.BEHIND;
        return state.readiness().cause() == Cause.NO_LEADER && state.isReadable()
                ? error.because(state.readiness().reason())
                : error.status();
    }
}
