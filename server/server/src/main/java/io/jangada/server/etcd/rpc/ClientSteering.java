package io.jangada.server.etcd.rpc;

import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ClientKind;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.server.etcd.rpc.ReadinessGate.Decision;
import io.jangada.server.etcd.state.LocalTokens;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ServerReadiness;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Decides which new calls a member sends to the other members while it is not ready, although its
 * store can be read. It serves what needs no leader.
 *
 * <p>It sends away only clients that {@linkplain ClientKind#failsOver fail over}. Another client
 * may repeat a refused call on the same member at once, and leave only after a timeout, as Patroni
 * does. Thread-safe.
 */
final class ClientSteering {
    static final String WATCH = "etcdserverpb.Watch/Watch";
    static final String KEEP_ALIVE = "etcdserverpb.Lease/LeaseKeepAlive";

    /** Besides these, {@link LocalFallback} serves logins, backups and hashes without a leader. */
    private static final Set<String> LOCAL_METHODS =
            Set.of("etcdserverpb.Lease/LeaseLeases", "jangadapb.Activity/Top", LocalFallback.LOGIN);

    private static final Set<String> DECIDED_BY_REQUEST =
            Set.of(
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/RangeStream",
                    "etcdserverpb.KV/Txn",
                    "etcdserverpb.Cluster/MemberList",
                    "jangadapb.Keys/List",
                    "jangadapb.Keys/Usage",
                    WATCH);

    private static final Object LOCAL_READ = new Object();

    private final Replica replica;
    private final ServerReadiness readiness;
    private final ReturningCalls returningCalls = new ReturningCalls(ReturningCalls.ARRIVALS);

    ClientSteering(Replica replica) {
        this.replica = replica;
        this.readiness = replica.readiness();
    }

    /** Returns whether {@link #decide} needs the call's first request. */
    boolean needsRequest(String method, CallContext call) {
        return call.clientKind().failsOver() && DECIDED_BY_REQUEST.contains(method);
    }

    /**
     * @param request the call's first request, if it has one and that is {@linkplain #needsRequest
     *     needed}
     */
    Decision decide(String method, @Nullable Object request, CallContext call) {
        boolean requiresLeader = RequireLeaderGate.requiresLeader(method, call);
        boolean hasLeader = replica.leader() != null;
        // The leader renews a lease without this member's log and store.
        if (!call.clientKind().failsOver() || (method.equals(KEEP_ALIVE) && hasLeader)) {
            return Decision.START;
        }
        if (isLocal(method, request) && (hasLeader || !requiresLeader)) {
            if (request != null) {
                call.attach(LOCAL_READ);
            }
            return Decision.START;
        }
        if (readiness.cannotServe()) {
            return request instanceof WatchRequest watch && hasNoOtherMember(watch, call)
                    ? Decision.START
                    : Decision.REJECT;
        }
        // The node would keep the call until its timeout, but a held call can still be sent away.
        // Most elections are over sooner, and their calls need not be polled.
        boolean mayBeCutOff = readiness.unreadyNanos() >= readiness.electionTimeoutNanos() / 2;
        return mayBeCutOff && !requiresLeader && !method.equals(WATCH)
                ? Decision.HOLD
                : Decision.START;
    }

    /**
     * Returns whether the call was let through as a read of this member's store. A client whose
     * stream was ended has logged in again, and must not lose these reads with its old token.
     */
    static boolean isLocalRead(CallContext call) {
        return LOCAL_READ.equals(call.attachment());
    }

    private static boolean isLocal(String method, @Nullable Object request) {
        return switch (request) {
            case null -> LOCAL_METHODS.contains(method) || LocalFallback.isBackupOrHash(method);
            case RangeRequest range -> range.getSerializable();
            case TxnRequest txn -> RequestMapper.isSerializable(txn);
            case MemberListRequest list -> !list.getLinearizable();
            case KeyListRequest keys -> keys.getSerializable();
            case KeyUsageRequest usage -> usage.getSerializable();
            default -> false;
        };
    }

    /**
     * A client without another member gets what etcd gives it: this member's history, or "no
     * leader" if it requires one. The Go client hides every other error from its application. Java
     * clients always seem to wait for their connection, so they get no answer that ends a watch.
     */
    private boolean hasNoOtherMember(WatchRequest watch, CallContext call) {
        boolean isGo = call.clientKind() == ClientKind.GO;
        if (replica.leader() != null || (!isGo && RequireLeaderGate.requiresLeader(WATCH, call))) {
            return false;
        }
        // The Go client logs in before each stream, so its login does the waiting.
        String token = RequestHeaders.token(call.headers());
        boolean loggedInHere = isGo && token != null && LocalTokens.isLocal(token);
        return returningCalls.onArrival(
                new ReturningCalls.Id(call.clientAddress(), watch.hashCode()),
                loggedInHere || call.hasAwaitedConnection(),
                System.nanoTime());
    }
}
