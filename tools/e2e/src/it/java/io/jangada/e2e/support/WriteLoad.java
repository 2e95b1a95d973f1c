package io.jangada.e2e.support;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.testing.Await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writer threads that each put their own keys, every key once, and record the outcomes.
 * Thread-safe.
 */
public final class WriteLoad implements AutoCloseable {
    private static final AtomicLong LOADS = new AtomicLong();
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final String prefix = "load" + LOADS.incrementAndGet() + "/";
    private final Client client;
    private final Duration pause;
    private final List<Thread> writers = new ArrayList<>();
    private final Map<String, Long> acknowledged = new ConcurrentSkipListMap<>();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final Map<String, String> refused = new ConcurrentHashMap<>();
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();
    private final AtomicLong lastAcknowledged = new AtomicLong(System.nanoTime());
    private final AtomicLong longestGap = new AtomicLong();
    private volatile boolean stopping;

    private WriteLoad(Client.Builder builder, Duration pause) {
        this.pause = pause;
        client = builder.build();
    }

    public static WriteLoad start(EndToEndCluster cluster, int writers) {
        return start(cluster.endpoints(), writers, Duration.ZERO);
    }

    /**
     * Starts writers that use any of {@code endpoints} and pause after each write. Like etcd's
     * clients they have no session, whose retries would hide what a member does to a write.
     */
    public static WriteLoad start(List<String> endpoints, int writers, Duration pause) {
        return start(
                Client.builder().endpoints(endpoints).timeout(TIMEOUT).sessions(false),
                writers,
                pause);
    }

    /** Starts writers that share a client with these settings. */
    public static WriteLoad start(Client.Builder builder, int writers, Duration pause) {
        WriteLoad load = new WriteLoad(builder, pause);
        for (int i = 0; i < writers; i++) {
            int writer = i;
            load.writers.add(Thread.startVirtualThread(() -> load.write(writer)));
        }
        return load;
    }

    private void write(int writer) {
        for (int n = 0; !stopping; n++) {
            write("%s%d/%07d".formatted(prefix, writer, n));
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private void write(String key) {
        started.incrementAndGet();
        try {
            long revision = client.put(key, value(key)).header().revision();
            acknowledged.put(key, revision);
            long now = System.nanoTime();
            long gap = now - lastAcknowledged.getAndSet(now);
            longestGap.accumulateAndGet(gap, Math::max);
        } catch (CallException.OutcomeUnknown maybe) {
            unknown.add(key);
        } catch (CallException noEffect) {
            refused.put(key, String.valueOf(noEffect.getMessage()));
        } finally {
            ended.incrementAndGet();
        }
    }

    /** Returns the prefix of this load's keys, which no other load uses. */
    public String prefix() {
        return prefix;
    }

    /** The only value that {@code key} is ever given. */
    public static String value(String key) {
        return "value of " + key;
    }

    /** Revisions of the keys whose write was acknowledged. */
    public Map<String, Long> acknowledged() {
        return acknowledged;
    }

    /** Keys that may have been written. */
    public Set<String> unknown() {
        return unknown;
    }

    /** Returns the keys that the client reported as certainly not written. */
    public Set<String> refused() {
        return refused.keySet();
    }

    /** Returns the distinct messages of the refusals. */
    public Set<String> refusalMessages() {
        return Set.copyOf(refused.values());
    }

    /** Returns whether at least one writer is waiting for a response. */
    public boolean isInFlight() {
        return started.get() > ended.get();
    }

    /** The longest time without any acknowledgement since the last call. */
    public Duration takeLongestGap() {
        return Duration.ofNanos(longestGap.getAndSet(0));
    }

    /** Waits until {@code writes} further writes are acknowledged. */
    public void awaitMore(int writes) {
        int before = acknowledged.size();
        Await.until(writes + " more writes", () -> acknowledged.size() >= before + writes);
    }

    public void stop() {
        stopping = true;
        for (Thread writer : writers) {
            try {
                writer.join();
            } catch (InterruptedException stopped) {
                throw new IllegalStateException(stopped);
            }
        }
    }

    @Override
    public void close() {
        stop();
        client.close();
    }
}
