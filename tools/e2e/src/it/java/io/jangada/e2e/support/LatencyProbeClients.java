package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Well-behaved clients on all members that each write their own key and measure the latency. */
public final class LatencyProbeClients implements AutoCloseable {
    private static final int CLIENTS = 8;
    private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();

    private final EndToEndCluster cluster;
    private final String prefix;
    private final List<Thread> threads = new ArrayList<>();

    /** The latency of each put, including failed ones. */
    private final ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();

    /** By client, the last value that was acknowledged; written by its thread. */
    private final long[] acknowledged = new long[CLIENTS];

    private volatile boolean stopped;

    /** Starts the clients at once. */
    public LatencyProbeClients(EndToEndCluster cluster, String prefix) {
        this.cluster = cluster;
        this.prefix = prefix;
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            threads.add(Thread.startVirtualThread(() -> put(number)));
        }
    }

    private String key(int number) {
        return prefix + "/" + number;
    }

    private void put(int number) {
        Client client = cluster.client(number % EndToEndCluster.MEMBERS);
        for (long value = 1; !stopped; value++) {
            long startNanos = System.nanoTime();
            try {
                client.put(key(number), "" + value);
                acknowledged[number] = value;
            } catch (CallException late) {
                // Counted with the time that it took to fail.
            }
            nanos.add(System.nanoTime() - startNanos);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /**
     * Waits for {@code window} and returns the latencies of the puts that ended in it, in
     * nanoseconds.
     */
    public List<Long> measure(Duration window) {
        nanos.clear();
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < window.toNanos()) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return List.copyOf(nanos);
    }

    public static long p99(List<Long> all) {
        return all.stream().sorted().skip(all.size() * 99L / 100).findFirst().orElseThrow();
    }

    /** Stops the clients and asserts that their acknowledged writes are present. */
    @Override
    public void close() {
        stopped = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
        for (int i = 0; i < CLIENTS; i++) {
            long found =
                    Long.parseLong(cluster.client().get(key(i)).map(kv -> kv.text()).orElse("0"));
            assertThat(found).as("%s", key(i)).isGreaterThanOrEqualTo(acknowledged[i]);
        }
    }
}
