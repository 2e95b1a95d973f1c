package io.jangada.cli.command;

import com.google.protobuf.ByteString;

import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.text.ByteText;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Generates the write load of the {@code check} commands and measures its throughput and latency.
 */
final class WriteLoadGenerator {
    private final Client client;
    private final Plan plan;
    private final ByteString value;
    private final Semaphore inFlightPermits;

    /**
     * The number of failures by message. Guarded by {@code this}, like the statistics below,
     * because responses arrive on several threads.
     */
    private final Map<String, Integer> errors = new TreeMap<>();

    private long succeeded;
    private double latencySumSeconds;
    private double latencySquareSum;
    private double slowestSeconds;

    private WriteLoadGenerator(Client client, Plan plan) {
        this.client = client;
        this.plan = plan;
        this.value = ByteString.copyFrom(new byte[plan.valueBytes()]);
        this.inFlightPermits = new Semaphore(plan.clients());
    }

    /**
     * The load to generate.
     *
     * @param prefix the prefix of every key
     * @param keyBytes the length of a key after the prefix
     * @param keys the most keys to write
     * @param clients the most writes in flight
     * @param perSecond the most writes to start per second
     * @param maxDuration the time after which no further write starts
     */
    record Plan(
            ByteString prefix,
            int keyBytes,
            int valueBytes,
            long keys,
            int clients,
            int perSecond,
            Duration maxDuration) {}

    /**
     * The measured results.
     *
     * @param succeeded the number of successful writes
     * @param errors the number of failures by message
     * @param slowestSeconds the highest latency, in seconds
     * @param stddevSeconds the standard deviation of the latency, in seconds
     */
    record Statistics(
            long succeeded,
            Map<String, Integer> errors,
            double perSecond,
            double slowestSeconds,
            double stddevSeconds) {}

    /** Runs the load and waits for all writes to finish. The client's timeout bounds each write. */
    static Statistics run(Client client, Plan plan) throws InterruptedException {
        return new WriteLoadGenerator(client, plan).run();
    }

    private Statistics run() throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            write(startNanos);
        } finally {
            // Wait even when interrupted, so that no write lands after the caller has deleted the
            // keys.
            inFlightPermits.acquireUninterruptibly(plan.clients());
        }
        return statistics((System.nanoTime() - startNanos) / 1e9);
    }

    private void write(long startNanos) throws InterruptedException {
        long maxNanos = plan.maxDuration().toNanos();
        for (long i = 0; i < plan.keys(); i++) {
            long dueNanos = i * 1_000_000_000 / plan.perSecond();
            TimeUnit.NANOSECONDS.sleep(
                    Math.min(dueNanos, maxNanos) - (System.nanoTime() - startNanos));
            long remainingNanos = maxNanos - (System.nanoTime() - startNanos);
            if (remainingNanos <= 0
                    || !inFlightPermits.tryAcquire(remainingNanos, TimeUnit.NANOSECONDS)) {
                break;
            }
            put();
        }
    }

    private void put() {
        long number = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);
        String suffix = ("%0" + plan.keyBytes() + "d").formatted(number);
        ByteString key = plan.prefix().concat(ByteString.copyFromUtf8(suffix));
        long startNanos = System.nanoTime();
        var _ =
                client.async()
                        .put(Operation.Put.of(key, value))
                        .whenComplete((ignored, failure) -> {
                            recordResult((System.nanoTime() - startNanos) / 1e9, failure);
                            inFlightPermits.release();
                        });
    }

    private synchronized void recordResult(double latencySeconds, @Nullable Throwable failure) {
        if (failure != null) {
            String reason =
                    failure instanceof CallException callFailure
                            ? EtcdctlErrors.format(callFailure)
                            : ByteText.of(failure.toString());
            errors.merge(reason, 1, Integer::sum);
            return;
        }
        succeeded++;
        latencySumSeconds += latencySeconds;
        latencySquareSum += latencySeconds * latencySeconds;
        slowestSeconds = Math.max(slowestSeconds, latencySeconds);
    }

    private synchronized Statistics statistics(double elapsedSeconds) {
        double mean = succeeded == 0 ? 0 : latencySumSeconds / succeeded;
        double variance =
                succeeded == 0 ? 0 : Math.max(0, latencySquareSum / succeeded - mean * mean);
        return new Statistics(
                succeeded,
                new TreeMap<>(errors),
                succeeded / elapsedSeconds,
                slowestSeconds,
                Math.sqrt(variance));
    }
}
