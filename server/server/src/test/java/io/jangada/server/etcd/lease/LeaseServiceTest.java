package io.jangada.server.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The Lease service as a gRPC client sees it. */
final class LeaseServiceTest {
    @TempDir Path directory;
    private TestMember member;
    private LeaseGrpc.LeaseBlockingStub leases;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory);
        leases = LeaseGrpc.newBlockingStub(member.channel());
        kv = KVGrpc.newBlockingStub(member.channel());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private LeaseGrantResponse grant(long id, long ttl) {
        return leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private long put(String key, long lease) {
        return kv.put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setLease(lease)
                                .build())
                .getHeader()
                .getRevision();
    }

    private long count(String key) {
        return kv.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
                .getCount();
    }

    private LeaseTimeToLiveResponse timeToLive(long id) {
        return leases.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    }

    private void revoke(long id) {
        var _ = leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    /**
     * Renews the leases on one stream, and returns their TTLs, followed by -1 when the stream
     * completes.
     */
    private LinkedBlockingQueue<Long> renew(long... ids) {
        LinkedBlockingQueue<Long> responses = new LinkedBlockingQueue<>();
        StreamObserver<LeaseKeepAliveRequest> out =
                LeaseGrpc.newStub(member.channel())
                        .leaseKeepAlive(
                                new StreamObserver<>() {
                                    @Override
                                    public void onNext(LeaseKeepAliveResponse response) {
                                        responses.add(response.getTTL());
                                    }

                                    @Override
                                    public void onError(Throwable end) {
                                        responses.add(-100L);
                                    }

                                    @Override
                                    public void onCompleted() {
                                        responses.add(-1L);
                                    }
                                });
        for (long id : ids) {
            out.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
        out.onCompleted();
        return responses;
    }

    private static Long next(LinkedBlockingQueue<Long> responses) throws InterruptedException {
        Long next = responses.poll(20, TimeUnit.SECONDS);
        return next == null ? -1000L : next;
    }

    @Test
    void grantsLeaseWithGivenOrGeneratedId() {
        LeaseGrantResponse chosen = grant(0, 60);
        assertThat(chosen.getID()).isPositive();
        assertThat(chosen.getTTL()).isEqualTo(60);
        assertThat(chosen.getHeader().getRevision()).isEqualTo(1);
        assertThat(grant(77, 60).getID()).isEqualTo(77);
        assertThatThrownBy(() -> grant(77, 60))
                .hasMessage("FAILED_PRECONDITION: etcdserver: lease already exists");
        assertThatThrownBy(() -> grant(78, 9_000_000_001L))
                .hasMessage("OUT_OF_RANGE: etcdserver: too large lease TTL");
        assertThat(
                        leases
                                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                                .getLeasesList()
                                .stream()
                                .map(LeaseStatus::getID))
                .containsExactlyInAnyOrder(chosen.getID(), 77L);
    }

    @Test
    void listsLeasesByExpiry() {
        grant(1, 600);
        grant(3, 60);
        grant(2, 60);
        grant(4, 6000);
        assertThat(
                        leases
                                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                                .getLeasesList()
                                .stream()
                                .map(LeaseStatus::getID))
                .containsExactly(3L, 2L, 1L, 4L);
    }

    /**
     * The minimum is one and a half election timeouts, because leases cannot be renewed without a
     * leader.
     */
    @Test
    void raisesShortTtlToTheMinimum() {
        assertThat(grant(1, 0).getTTL()).isEqualTo(grant(2, -5).getTTL()).isPositive();
    }

    @Test
    void revokingALeaseDeletesItsKeys() {
        assertThatThrownBy(() -> put("a", 7))
                .hasMessage("NOT_FOUND: etcdserver: requested lease not found");
        grant(7, 60);
        put("b", 7);
        assertThat(put("a", 7)).isEqualTo(3);
        LeaseTimeToLiveResponse lease = timeToLive(7);
        assertThat(lease.getKeysList())
                .extracting(ByteString::toStringUtf8)
                .containsExactly("a", "b");
        assertThat(lease.getGrantedTTL()).isEqualTo(60);
        assertThat(lease.getTTL()).isBetween(1L, 60L);
        revoke(7);
        assertThat(count("a") + count("b")).isZero();
        assertThat(timeToLive(7).getTTL()).isEqualTo(-1);
        assertThatThrownBy(() -> revoke(7))
                .hasMessage("NOT_FOUND: etcdserver: requested lease not found");
    }

    @Test
    void respondsToRenewalsAndCompletesAfterTheClient() throws InterruptedException {
        grant(7, 60);
        LinkedBlockingQueue<Long> responses = renew(7, 8);
        assertThat(next(responses)).isEqualTo(60);
        assertThat(next(responses)).as("unknown lease").isZero();
        assertThat(next(responses)).as("end of stream").isEqualTo(-1);
    }

    @Test
    void leaseExpiresWithoutRenewal() throws InterruptedException {
        grant(7, 6000);
        put("a", 7);
        grant(8, 3000);
        put("b", 8);
        // The leader counts a lease's time from when it first looks at the lease.
        Await.until(() -> {
            member.skip(Duration.ofMillis(100));
            return timeToLive(7).getTTL() < 5999 && timeToLive(8).getTTL() < 2999;
        });

        member.skip(Duration.ofSeconds(timeToLive(7).getTTL() - 100));
        Await.until("the shorter lease expires", () -> count("b") == 0);
        assertThat(count("a")).isOne();
        assertThat(timeToLive(7).getTTL()).isBetween(1L, 101L);

        member.skip(Duration.ofSeconds(101));
        Await.until("the longer lease expires", () -> count("a") == 0);
        assertThat(next(renew(7))).isZero();
    }
}
