package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.ProclaimRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Leadership of a named election, won through {@link Client#campaign}. Other clients can see the
 * leader and the value that it publishes. Like a {@link Lock}, leadership ends when it is closed or
 * its lease expires.
 */
public final class Lead implements AutoCloseable {
    private final Client client;
    private final LeasedOwnership<CampaignResponse> ownership;

    /** Campaigns, and waits until this client is the leader. */
    Lead(Client client, String name, String value, long ttlSeconds) throws InterruptedException {
        this.client = client;
        CampaignRequest.Builder request =
                CampaignRequest.newBuilder()
                        .setName(client.kvMapper.prefixedName(name))
                        .setValue(ByteString.copyFromUtf8(value));
        ownership =
                LeasedOwnership.acquire(
                        client,
                        ttlSeconds,
                        ElectionGrpc.getCampaignMethod(),
                        lease -> request.setLease(lease).build());
    }

    /** Returns the key and published value of the current leader; empty if there is none. */
    static Optional<KeyValue> currentLeader(Client client, String name) {
        LeaderRequest request =
                LeaderRequest.newBuilder().setName(client.kvMapper.prefixedName(name)).build();
        try {
            return client.call(
                    UnaryRpc.idempotent(ElectionGrpc.getLeaderMethod()),
                    request,
                    response -> Optional.of(client.kvMapper.fromProto(response.getKv())));
        } catch (CallException failure) {
            if (String.valueOf(failure.getMessage()).endsWith("election: no leader")) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Returns the leader key, which exists as long as this client leads. */
    public ByteString key() {
        return client.kvMapper.stripPrefix(ownership.response().getLeader().getKey());
    }

    /**
     * Publishes a new value without a new election.
     *
     * @throws CallException if this client no longer leads, or the call fails
     */
    public void proclaim(String value) {
        ProclaimRequest request =
                ProclaimRequest.newBuilder()
                        .setLeader(ownership.response().getLeader())
                        .setValue(ByteString.copyFromUtf8(value))
                        .build();
        client.call(UnaryRpc.inSession(ElectionGrpc.getProclaimMethod()), request, ignored -> true);
    }

    /**
     * Returns a future that completes with the cause when leadership is lost; see {@link
     * KeepAlive#lost}.
     */
    public CompletableFuture<CallException> lost() {
        return ownership.lost();
    }

    /** Resigns, so that the next candidate becomes the leader. */
    @Override
    public void close() {
        ownership.close();
    }
}
