package io.jangada.server.etcd.standby;

import com.google.protobuf.InvalidProtocolBufferException;

import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher.PeerRpc;
import io.jangada.server.etcd.state.Replica;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.follow.SourceFollower;
import io.jangada.standby.follow.SourceForwarder;
import io.jangada.standby.follow.StandbyStatus;
import io.jangada.standby.source.StandbyException;
import io.jangada.transport.internal.connection.PeerRpcHandler;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Takes a request for the status, the users or a promotion to the leader, which alone follows the
 * source.
 *
 * <p>A request is two letters, and so shorter than a lease query. A response is one byte, followed
 * by the status or by the text of a failure.
 */
public record StandbyLeaderCalls(Replica replica, PeerRpc peers)
        implements SourceForwarder.Cluster {
    private static final Bytes STATUS = Bytes.utf8("SS");

    private static final Bytes CANCEL = Bytes.utf8("SC");
    private static final Bytes USERS = Bytes.utf8("SU");
    private static final Bytes EXACT_USERS = Bytes.utf8("SX");
    private static final Map<PromotionMode, Bytes> PROMOTIONS =
            new EnumMap<>(
                    Map.of(
                            PromotionMode.PLANNED,
                            Bytes.utf8("SP"),
                            PromotionMode.SWITCHOVER,
                            Bytes.utf8("SW"),
                            PromotionMode.FORCED,
                            Bytes.utf8("SF")));

    private static final byte OK = 0;
    private static final byte REFUSED = 1;
    private static final byte FAILED = 2;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration USERS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(30);

    public SourceProbes probes() {
        return new SourceProbes(replica, peers);
    }

    /** Falls back on what this member knows. */
    CompletableFuture<StandbyStatusResponse> status() {
        return askLeader(STATUS, STATUS_TIMEOUT).exceptionally(_ -> ownStatus());
    }

    CompletableFuture<StandbyStatusResponse> promote(PromotionMode mode) {
        return askLeader(Objects.requireNonNull(PROMOTIONS.get(mode)), PROMOTION_TIMEOUT);
    }

    CompletableFuture<StandbyStatusResponse> cancel() {
        return askLeader(CANCEL, PROMOTION_TIMEOUT);
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return replica.node()
                .readDirect(replica.settings().reads(), null)
                .thenApply(ReadOutcome.Ready.class::isInstance);
    }

    @Override
    public CompletableFuture<?> syncUsers(boolean exactly) {
        return askLeader(exactly ? EXACT_USERS : USERS, USERS_TIMEOUT);
    }

    private CompletableFuture<StandbyStatusResponse> askLeader(Bytes request, Duration timeout) {
        ServerId leader = replica.leader();
        boolean needsLeader = !request.equals(STATUS) || replica.standby().hasSource();
        if (leader == null || leader.equals(replica.self()) || !needsLeader) {
            return serve(request);
        }
        CompletableFuture<@Nullable Bytes> response = new CompletableFuture<>();
        peers.call(leader, request, timeout, response::complete);
        return response.thenApply(StandbyLeaderCalls::decode);
    }

    private CompletableFuture<StandbyStatusResponse> serve(Bytes request) {
        SourceFollower follower = replica.standby().follower();
        for (Map.Entry<PromotionMode, Bytes> promotion : PROMOTIONS.entrySet()) {
            if (request.equals(promotion.getValue())) {
                return follower.promote(promotion.getKey()).thenApply(_ -> ownStatus());
            }
        }
        if (request.equals(USERS) || request.equals(EXACT_USERS)) {
            return follower.syncUsers(request.equals(EXACT_USERS)).thenApply(_ -> ownStatus());
        }
        return request.equals(CANCEL)
                ? follower.cancelPromotion().thenApply(_ -> ownStatus())
                : CompletableFuture.completedFuture(ownStatus());
    }

    private StandbyStatusResponse ownStatus() {
        StandbyStatus status = replica.standby().follower().status();
        StandbyStatusResponse.Builder response =
                StandbyStatusResponse.newBuilder().setState(status.state().word());
        if (status.state() != StandbyStatus.State.NONE) {
            response.setSource(status.source())
                    .setRevision(status.revision())
                    .setSourceRevision(status.sourceRevision())
                    .setSyncedMillis(status.syncedMillis())
                    .setLagMillis(status.lagMillis())
                    .setProblem(status.problem())
                    .setCopiedBytes(status.copiedBytes())
                    .setFirstRevision(status.firstRevision())
                    .setBumpedRevision(status.isForced() ? status.firstRevision() : 0);
        }
        return response.build();
    }

    /** Returns a handler that responds to these requests, and passes on all others. */
    public PeerRpcHandler answerBefore(PeerRpcHandler others) {
        return (ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) -> {
            if (List.of(STATUS, CANCEL, USERS, EXACT_USERS).contains(request)
                    || PROMOTIONS.containsValue(request)) {
                CompletableFuture<?> _ =
                        serve(request)
                                .thenApply(status -> encode(OK, status.toByteArray()))
                                .exceptionally(thrown -> encode(StandbyException.of(thrown)))
                                .thenAccept(callback);
            } else {
                others.answer(from, request, callback);
            }
        };
    }

    private static Bytes encode(StandbyException failure) {
        return encode(
                failure.kind() == StandbyException.Kind.REFUSED ? REFUSED : FAILED,
                failure.reason().getBytes(StandardCharsets.UTF_8));
    }

    private static Bytes encode(byte outcome, byte[] body) {
        return Bytes.owned(ByteBuffer.allocate(1 + body.length).put(outcome).put(body).array());
    }

    private static StandbyStatusResponse decode(@Nullable Bytes response) {
        if (response == null || response.isEmpty()) {
            throw StandbyException.failed("the standby's leader has not responded");
        }
        Bytes body = response.slice(1, response.size());
        if (response.at(0) != OK) {
            throw response.at(0) == REFUSED
                    ? StandbyException.refused(body.text())
                    : StandbyException.failed(body.text());
        }
        try {
            return StandbyStatusResponse.parseFrom(body.buffer());
        } catch (InvalidProtocolBufferException malformed) {
            throw StandbyException.failed(
                    "the leader's response is malformed: " + malformed.getMessage());
        }
    }
}
