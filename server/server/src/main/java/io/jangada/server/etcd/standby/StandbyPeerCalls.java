package io.jangada.server.etcd.standby;

import com.google.protobuf.InvalidProtocolBufferException;

import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher.PeerRpc;
import io.jangada.server.etcd.state.MemberView.MemberInfo;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.StandbyGate;
import io.jangada.standby.etcd.DirectTraffic;
import io.jangada.standby.etcd.EtcdSource;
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
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The calls among a standby's members. A request for the status, the users or a promotion goes to
 * the leader, which alone follows the source. It is two letters, and so shorter than a lease query.
 * The response is one byte, followed by the status or by the text of a failure.
 *
 * <p>A probe is a tag, a cluster ID and endpoints. The response says why a member cannot follow
 * them.
 */
public record StandbyPeerCalls(Replica replica, PeerRpc peers, EtcdSource source)
        implements SourceForwarder.Cluster {
    private static final String STATUS = "SS";

    /** Any member responds to this with its {@link DirectTraffic#counts}. */
    private static final Bytes COUNTS = Bytes.utf8("ST");

    /** What the leader does for each request, before it responds with its status. */
    private static final Map<String, Function<SourceFollower, CompletableFuture<?>>> ACTIONS =
            Map.ofEntries(
                    Map.entry(STATUS, _ -> CompletableFuture.completedFuture(null)),
                    Map.entry("SP", leader -> leader.promote(PromotionMode.PLANNED)),
                    Map.entry("SW", leader -> leader.promote(PromotionMode.SWITCHOVER)),
                    Map.entry("SF", leader -> leader.promote(PromotionMode.FORCED)),
                    Map.entry("SC", SourceFollower::cancelPromotion),
                    Map.entry("SU", leader -> leader.syncUsers(false)),
                    Map.entry("SX", leader -> leader.syncUsers(true)));

    /** A batch of lease queries begins with 0 or 1. */
    private static final byte PROBE = 'F';

    private static final int PROBE_HEADER_BYTES = 1 + Long.BYTES;

    private static final byte OK = 0;
    private static final byte REFUSED = 1;
    private static final byte FAILED = 2;

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration USERS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(30);

    /** A member that takes longer counts as down. A standby waits 10 s for all of them. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(8);

    /** Falls back on what this member knows. */
    CompletableFuture<StandbyStatusResponse> status() {
        return askLeader(STATUS, STATUS_TIMEOUT).exceptionally(_ -> ownStatus());
    }

    CompletableFuture<String> describeDirectCalls() {
        StandbyGate gate = replica.standby();
        return DirectTraffic.describe(
                () -> replica.memberView().entries().stream().map(this::askCounts).toList(),
                () -> source.readCounts(gate.source(), gate.sourceMembers()));
    }

    private CompletableFuture<Bytes> askCounts(MemberInfo member) {
        return member.id().equals(replica.self())
                ? CompletableFuture.completedFuture(source.traffic().counts())
                : ask(member.id(), COUNTS, STATUS_TIMEOUT);
    }

    CompletableFuture<StandbyStatusResponse> promote(PromotionMode mode) {
        String request =
                switch (mode) {
                    case PLANNED -> "SP";
                    case SWITCHOVER -> "SW";
                    case FORCED -> "SF";
                };
        return askLeader(request, PROMOTION_TIMEOUT);
    }

    CompletableFuture<StandbyStatusResponse> cancel() {
        return askLeader("SC", PROMOTION_TIMEOUT);
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return replica.node()
                .readDirect(replica.settings().reads(), null)
                .thenApply(ReadOutcome.Ready.class::isInstance);
    }

    @Override
    public CompletableFuture<?> syncUsers(boolean exactly) {
        return askLeader(exactly ? "SX" : "SU", USERS_TIMEOUT);
    }

    private CompletableFuture<StandbyStatusResponse> askLeader(String request, Duration timeout) {
        ServerId leader = replica.leader();
        boolean needsLeader = !request.equals(STATUS) || replica.standby().hasSource();
        if (leader == null || leader.equals(replica.self()) || !needsLeader) {
            return serve(request);
        }
        return ask(leader, Bytes.utf8(request), timeout).thenApply(StandbyPeerCalls::decode);
    }

    /** Yields no bytes if the member does not respond. */
    private CompletableFuture<Bytes> ask(ServerId member, Bytes request, Duration timeout) {
        CompletableFuture<Bytes> response = new CompletableFuture<>();
        peers.call(
                member,
                request,
                timeout,
                bytes -> response.complete(bytes == null ? Bytes.EMPTY : bytes));
        return response;
    }

    private CompletableFuture<StandbyStatusResponse> serve(String request) {
        return Objects.requireNonNull(ACTIONS.get(request))
                .apply(replica.standby().follower())
                .thenApply(_ -> ownStatus());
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

    /**
     * Fails as {@code REFUSED} if this member or a running voter cannot log in there. Any of them
     * may lead, and each has its own flags.
     *
     * @param clusterId that of the standby which must be there; 0 for any cluster
     */
    CompletableFuture<Void> requireAllReach(String endpoints, long clusterId) {
        byte[] text = endpoints.getBytes(StandardCharsets.UTF_8);
        ByteBuffer fields = ByteBuffer.allocate(PROBE_HEADER_BYTES + text.length);
        Bytes probe = Bytes.owned(fields.put(PROBE).putLong(clusterId).put(text).array());
        return serveProbe(probe).thenCompose(_ -> askVoters(probe));
    }

    private CompletableFuture<Void> askVoters(Bytes probe) {
        return CompletableFuture.allOf(
                replica.memberView().entries().stream()
                        .filter(member -> member.voting() && !member.id().equals(replica.self()))
                        .map(member -> requireReaches(member, probe))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> requireReaches(MemberInfo member, Bytes probe) {
        return ask(member.id(), probe, PROBE_TIMEOUT)
                .thenAccept(reason -> {
                    if (!reason.isEmpty()) {
                        throw StandbyException.refused(
                                "member %s could not follow as the leader: %s"
                                        .formatted(member.name(), reason.text()));
                    }
                });
    }

    private CompletableFuture<Void> serveProbe(Bytes probe) {
        long clusterId = probe.slice(1, PROBE_HEADER_BYTES).buffer().getLong();
        String endpoints = probe.slice(PROBE_HEADER_BYTES, probe.size()).text();
        return StandbyService.atEachEndpoint(
                () -> replica.standby().follower().demotion().checkReaches(endpoints, clusterId));
    }

    /** Returns a handler that responds to these requests, and passes on all others. */
    public PeerRpcHandler answerBefore(PeerRpcHandler others) {
        return (ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) -> {
            if (request.size() == STATUS.length() && ACTIONS.containsKey(request.text())) {
                var _ =
                        serve(request.text())
                                .thenApply(status -> encode(OK, status.toByteArray()))
                                .exceptionally(thrown -> encode(StandbyException.of(thrown)))
                                .thenAccept(callback);
            } else if (request.size() > PROBE_HEADER_BYTES && request.at(0) == PROBE) {
                var _ =
                        serveProbe(request)
                                .thenApply(_ -> Bytes.EMPTY)
                                .exceptionally(
                                        thrown -> Bytes.utf8(StandbyException.of(thrown).reason()))
                                .thenAccept(callback);
            } else if (request.equals(COUNTS)) {
                callback.accept(source.traffic().counts());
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

    private static StandbyStatusResponse decode(Bytes response) {
        if (response.isEmpty()) {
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
