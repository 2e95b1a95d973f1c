package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.client.testing.FakeLeaseServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;

/** Tests acquiring and releasing a lock or leadership when requests fail. */
final class LeasedOwnershipTest {
    private static final Status REFUSED =
            Status.UNKNOWN.withDescription("etcdserver: permission denied");

    private final FakeLeaseServer server = FakeLeaseServer.start();
    private final Client client = server.client();

    LeasedOwnershipTest() throws Exception {}

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    /** The failed server may still delete the key of the first attempt at any time. */
    @Test
    void retryUsesNewLease() throws Exception {
        server.acquireFailures.add(Status.UNAVAILABLE);
        try (Lock lock = client.lock("l", 1)) {
            assertThat(lock.key().toStringUtf8()).isEqualTo("l/2");
            assertThat(server.requests)
                    .containsExactly("grant 1", "lock 1", "revoke 1", "grant 2", "lock 2");
        }
    }

    /**
     * For example, the host was suspended, and the waiter's place in the queue expired with its
     * lease.
     */
    @Test
    void retriesWhenLeaseExpiresWhileWaiting() throws Exception {
        server.ttlSeconds = 1;
        server.hangingLockRequests.set(1);
        server.renewals.add(CompletableFuture.completedFuture(Status.OK));
        server.renewals.add(CompletableFuture.completedFuture(Status.NOT_FOUND));
        try (Lock lock = client.lock("l", 1)) {
            assertThat(lock.key().toStringUtf8()).isEqualTo("l/2");
            assertThat(server.requests)
                    .containsExactly("grant 1", "lock 1", "revoke 1", "grant 2", "lock 2");
        }
    }

    @Test
    void revokesLeaseThatCannotBeRenewed() {
        server.renewals.add(CompletableFuture.completedFuture(Status.PERMISSION_DENIED));
        assertThatThrownBy(() -> client.lock("l", 1).close())
                .isInstanceOf(CallException.Failed.class);
        assertThat(server.requests).containsExactly("grant 1", "revoke 1");
    }

    /** Otherwise the next waiter would have to wait for the lease to expire. */
    @Test
    void retriesRevokeWhenServersFail() throws Exception {
        server.revokeFailures.add(Status.UNAVAILABLE);
        server.revokeFailures.add(Status.UNAVAILABLE);
        client.lock("l", 1).close();
        assertThat(server.requests)
                .containsExactly("grant 1", "lock 1", "revoke 1", "revoke 1", "revoke 1");
    }

    /** The backoffs are 25, 50, 100, 200 and 400 ms, and jitter can halve each. */
    @Test
    void backsOffExponentiallyBetweenAttempts() throws Exception {
        server.acquireFailures.addAll(Collections.nCopies(5, Status.UNAVAILABLE));
        try (Lock _ = client.lock("l", 1)) {
            assertThat(server.lockNanos).hasSize(6);
            long nanos = server.lockNanos.getLast() - server.lockNanos.getFirst();
            assertThat(Duration.ofNanos(nanos)).isGreaterThan(Duration.ofMillis(387));
        }
    }

    /** etcd's lock and election services reject requests with the code UNKNOWN. */
    @Test
    void doesNotRetryRejection() {
        server.acquireFailures.add(REFUSED);
        assertThatThrownBy(() -> client.lock("l", 1).close())
                .isInstanceOf(CallException.Failed.class)
                .hasMessage(REFUSED.getDescription());
        server.acquireFailures.add(REFUSED);
        assertThatThrownBy(() -> client.campaign("e", "me", 1).close())
                .isInstanceOf(CallException.Failed.class)
                .hasMessage(REFUSED.getDescription());
        assertThat(server.requests)
                .containsExactly(
                        "grant 1", "lock 1", "revoke 1", "grant 2", "campaign 2", "revoke 2");
    }

    @Test
    void proclaimFailsAfterLeadershipIsLost() throws Exception {
        try (Lead lead = client.campaign("e", "me", 1)) {
            assertThatThrownBy(() -> lead.proclaim("still me"))
                    .isInstanceOf(CallException.Failed.class)
                    .hasMessageEndingWith("election: not leader");
        }
    }
}
