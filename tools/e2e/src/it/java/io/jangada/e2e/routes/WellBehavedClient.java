package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.admission.BusyRetry;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes a key with a lease, watches it and renews the lease. Unlike a client library it never
 * reopens a stream, so the loss of one is a failure. So is a refused put, unless it has waited for
 * as long as a write may, which depends on the machine's speed.
 */
final class WellBehavedClient implements AutoCloseable {
    /** The lease's time to live, and the limit for each put, event and renewal. */
    private static final int PATIENCE_SECONDS = 30;

    private static final int PAUSE_MILLIS = 25;
    private static final ByteString KEY = ByteString.copyFromUtf8("well-behaved");
    private static final ByteString VALUE = RequestGenerator.letters(4096);

    private final ManagedChannel channel;
    private final long lease;
    private final BlockingClientCall<WatchRequest, WatchResponse> watch;
    private final BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong slowestWriteNanos = new AtomicLong();

    private interface Step {
        void run() throws Exception;
    }

    WellBehavedClient(ManagedChannel channel) throws Exception {
        this.channel = channel;
        lease =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(PATIENCE_SECONDS).build())
                        .getID();
        renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
        watch = WatchGrpc.newBlockingV2Stub(channel).watch();
        assertThat(
                        watch.write(
                                WatchRequest.newBuilder()
                                        .setCreateRequest(
                                                WatchCreateRequest.newBuilder().setKey(KEY))
                                        .build()))
                .isTrue();
        assertThat(watch.read(PATIENCE_SECONDS, TimeUnit.SECONDS).getCreated()).isTrue();
        repeat(this::renew);
        repeat(this::writeAndWatch);
    }

    private void repeat(Step step) {
        var _ =
                threads.scheduleWithFixedDelay(
                        () -> {
                            try {
                                step.run();
                            } catch (Exception | AssertionError failed) {
                                failure.compareAndSet(null, failed);
                                threads.shutdown();
                            }
                        },
                        0,
                        PAUSE_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void renew() throws Exception {
        assertThat(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build()))
                .isTrue();
        assertThat(renewals.read(PATIENCE_SECONDS, TimeUnit.SECONDS).getTTL()).isPositive();
    }

    private void writeAndWatch() throws Exception {
        long startNanos = System.nanoTime();
        var kv =
                KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
        PutRequest put =
                PutRequest.newBuilder().setKey(KEY).setValue(VALUE).setLease(lease).build();
        AtomicLong revision = new AtomicLong();
        Await.sparingly(
                "a put is admitted",
                () -> {
                    long attemptNanos = System.nanoTime();
                    try {
                        revision.set(kv.put(put).getHeader().getRevision());
                        return true;
                    } catch (StatusRuntimeException refused) {
                        assertThat(refused).hasMessageContaining("too many requests");
                        assertThat(System.nanoTime() - attemptNanos)
                                .as("nanoseconds until a put was refused")
                                .isGreaterThanOrEqualTo(BusyRetry.WAIT_NANOS_MAX);
                        refusals.incrementAndGet();
                        return false;
                    }
                });
        assertThat(watch.read(PATIENCE_SECONDS, TimeUnit.SECONDS).getEventsList())
                .extracting(event -> event.getKv().getModRevision())
                .containsExactly(revision.get());
        slowestWriteNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        writes.incrementAndGet();
    }

    /**
     * Waits for a write that starts after {@code period}, and throws if anything has failed so far.
     */
    void assertServedFor(Duration period) {
        boolean _ = Await.within(period, () -> failure.get() != null);
        long target = writes.get() + 2;
        Await.until("another write", () -> writes.get() >= target || failure.get() != null);
        if (failure.get() != null) {
            throw new AssertionError("the well-behaved client has failed", failure.get());
        }
    }

    Map<String, Long> counts() {
        return Map.of(
                "puts beside it",
                writes.get(),
                "puts repeated",
                refusals.get(),
                "most ms for a put and its event",
                TimeUnit.NANOSECONDS.toMillis(slowestWriteNanos.get()));
    }

    /** Ends the streams and revokes the lease. */
    @Override
    public void close() {
        threads.close();
        watch.cancel("done", null);
        renewals.cancel("done", null);
        if (failure.get() == null) {
            var _ =
                    LeaseGrpc.newBlockingStub(channel)
                            .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        }
    }
}
