package io.jangada.server.etcd.standby;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.lease.LeaseRenewalBatcher.PeerRpc;
import io.jangada.server.etcd.state.MemberView.MemberInfo;
import io.jangada.server.etcd.state.Replica;
import io.jangada.standby.source.StandbyException;
import io.jangada.transport.internal.connection.PeerRpcHandler;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Asks every voter whether it could follow a source, since any of them may lead, and each has its
 * own flags. A request is a tag, a cluster ID and the endpoints. A response is the reason why not.
 */
public record SourceProbes(Replica replica, PeerRpc peers) {
    /** A batch of lease queries begins with 0 or 1. */
    private static final byte TAG = 'F';

    private static final int HEADER_BYTES = 1 + Long.BYTES;

    /** A member that takes longer counts as down. A standby waits 10 s for all of them. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    /**
     * Fails as {@code REFUSED} if this member or a running voter cannot log in there.
     *
     * @param clusterId that of the standby which must be there; 0 for any cluster
     */
    CompletableFuture<Void> requireAllReach(String endpoints, long clusterId) {
        return check(endpoints, clusterId)
                .thenCompose(_ ->
                        CompletableFuture.allOf(
                                replica.memberView().entries().stream()
                                        .filter(member ->
                                                member.voting()
                                                        && !member.id().equals(replica.self()))
                                        .map(member -> ask(member, endpoints, clusterId))
                                        .toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<Void> check(String endpoints, long clusterId) {
        return StandbyService.atEachEndpoint(
                () -> replica.standby().follower().demotion().checkReaches(endpoints, clusterId));
    }

    private CompletableFuture<Void> ask(MemberInfo member, String endpoints, long clusterId) {
        byte[] text = endpoints.getBytes(StandardCharsets.UTF_8);
        ByteBuffer request =
                ByteBuffer.allocate(HEADER_BYTES + text.length)
                        .put(TAG)
                        .putLong(clusterId)
                        .put(text);
        CompletableFuture<@Nullable Bytes> response = new CompletableFuture<>();
        peers.call(member.id(), Bytes.owned(request.array()), TIMEOUT, response::complete);
        return response.thenAccept(reason -> {
            if (reason != null && !reason.isEmpty()) {
                throw StandbyException.refused(
                        "member "
                                + member.name()
                                + " could not follow as the leader: "
                                + reason.text());
            }
        });
    }

    /** Returns a handler that responds to this call, and passes on all others. */
    public PeerRpcHandler answerBefore(PeerRpcHandler others) {
        return (ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) -> {
            if (request.size() > HEADER_BYTES && request.at(0) == TAG) {
                CompletableFuture<?> _ =
                        check(
                                        request.slice(HEADER_BYTES, request.size()).text(),
                                        request.slice(1, HEADER_BYTES).buffer().getLong())
                                .handle((_, thrown) ->
                                        thrown == null
                                                ? Bytes.EMPTY
                                                : Bytes.utf8(StandbyException.of(thrown).reason()))
                                .thenAccept(callback);
            } else {
                others.answer(from, request, callback);
            }
        };
    }
}
