package io.jangada.transport.internal.rpc;

import io.grpc.ManagedChannel;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The channel to one client port. After a failure, calls fail at once for a pause that doubles each
 * time. The next channel then looks the host up again. The client's event loop owns it.
 */
final class ReconnectingChannel {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<ManagedChannel> connect;
    private final LongSupplier clock;
    private @Nullable ManagedChannel channel;
    private @Nullable CallFailure failure;
    private long pauseNanos = PAUSE_MIN_NANOS;
    private long reconnectNanos;

    ReconnectingChannel(Supplier<ManagedChannel> connect, LongSupplier clock) {
        this.connect = connect;
        this.clock = clock;
    }

    /** Returns the channel, or throws the last failure during a pause. */
    ManagedChannel open() throws CallFailure {
        if (channel == null) {
            if (failure != null && clock.getAsLong() - reconnectNanos < 0) {
                throw new CallFailure(failure);
            }
            channel = connect.get();
        }
        return channel;
    }

    /** Calls that fail together count once. Jitter spreads the clients of a restarted member. */
    void onCallEnded(ManagedChannel used, @Nullable Throwable thrown) {
        if (!used.equals(channel)) {
            return;
        }
        if (thrown == null) {
            pauseNanos = PAUSE_MIN_NANOS;
        } else if (thrown instanceof CallFailure failed
                && failed.code() == Status.Code.UNAVAILABLE) {
            shutdown();
            failure = failed;
            reconnectNanos =
                    clock.getAsLong()
                            + pauseNanos
                            - ThreadLocalRandom.current().nextLong(pauseNanos / 4);
            pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
        }
    }

    void shutdown() {
        if (channel != null) {
            channel.shutdown();
            channel = null;
        }
    }
}
