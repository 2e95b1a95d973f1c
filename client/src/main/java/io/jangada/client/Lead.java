package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.CampaignResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderKey;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3electionpb.ProclaimRequest;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Leadership of a named election, won through {@link Client#campaign}. Other clients can see the
 * leader and the value that it publishes. Like a {@link Lock}, leadership ends when it is closed or
 * its lease expires.
 */
public final class Lead implements AutoCloseable {
    private final Client client;
    private final LeasedOwnership ownership;
    private final LeaderKey leader;

    private Lead(Client client, LeasedOwnership ownership, LeaderKey leader) {
        this.client = client;
        this.ownership = ownership;
        this.leader = leader;
    }

    /** Campaigns, and waits until this client is the leader. */
    static Lead campaign(Client client, String name, String value, long ttlSeconds)
            throws InterruptedException {
        AtomicReference<LeaderKey> leader = new AtomicReference<>(LeaderKey.getDefaultInstance());
        LeasedOwnership ownership =
                LeasedOwnership.acquire(
                        client,
                        ttlSeconds,
                        (caller, lease) -> {
                            CampaignRequest request =
                                    CampaignRequest.newBuilder()
                                            .setName(caller.namespace().prefixedName(name))
                                            .setLease(lease)
                                            .setValue(ByteString.copyFromUtf8(value))
                                            .build();
                            return caller.call(
                                    UnaryRpc.waiting(ElectionGrpc.getCampaignMethod()),
                                    request,
                                    (CampaignResponse response) -> {
                                        leader.set(response.getLeader());
                                        return caller.namespace()
                                                .stripPrefix(response.getLeader().getKey());
                                    });
                        });
        return new Lead(client, ownership, leader.get());
    }

    /** Returns the key and published value of the current leader; empty if there is none. */
    static Optional<KeyValue> currentLeader(Client client, String name) {
        KeyNamespace namespace = client.async().namespace();
        LeaderRequest request =
                LeaderRequest.newBuilder().setName(namespace.prefixedName(name)).build();
        try {
            return Optional.of(
                    client.call(
                            UnaryRpc.idempotent(ElectionGrpc.getLeaderMethod()),
                            request,
                            (LeaderResponse response) ->
                                    namespace.stripPrefix(
                                            ProtoMapper.fromProto(response.getKv()))));
        } catch (CallException failure) {
            if (String.valueOf(failure.getMessage()).endsWith("election: no leader")) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Returns the leader key, which exists as long as this client leads. */
    public ByteString key() {
        return ownership.key();
    }

    /**
     * Publishes a new value without a new election.
     *
     * @throws CallException if this client no longer leads, or the call fails
     */
    public void proclaim(String value) {
        ProclaimRequest request =
                ProclaimRequest.newBuilder()
                        .setLeader(leader)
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
