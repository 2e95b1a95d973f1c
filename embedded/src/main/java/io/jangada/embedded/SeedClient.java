package io.jangada.embedded;

import io.jangada.embedded.internal.ClusterRecord;
import io.jangada.transport.Address;
import io.jangada.transport.Joining;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Asks the seeds of a joining member for the cluster's identity and members. */
final class SeedClient {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private SeedClient() {}

    /** Blocks until a seed responds, or until the join timeout has passed. */
    static ClusterRecord fetch(MemberSettings settings) throws IOException {
        long deadlineNanos = System.nanoTime() + settings.joinTimeout().toNanos();
        Map<String, String> failures = new LinkedHashMap<>();
        do {
            for (String url : settings.seeds()) {
                Address seed = PeerUrls.parse(url);
                Joining cluster;
                try {
                    cluster = Joining.fetch(seed, settings.tls(), REQUEST_TIMEOUT);
                } catch (IOException failure) {
                    failures.put(seed.toString(), describe(failure));
                    continue;
                }
                return toRecord(settings, seed, cluster);
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("join: interrupted while waiting for a seed");
            }
        } while (System.nanoTime() - deadlineNanos < 0);
        throw new IOException(
                ("join: no seed responded within the joinTimeout of %d ms; check that one is"
                                + " running, and that both sides agree on TLS: %s")
                        .formatted(settings.joinTimeout().toMillis(), failures));
    }

    /** gRPC's own text is often only "io exception". */
    private static String describe(IOException failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return Arguments.quote(String.valueOf(root.getMessage()));
    }

    private static ClusterRecord toRecord(MemberSettings settings, Address seed, Joining cluster)
            throws IOException {
        String initialCluster = cluster.initialCluster();
        if (!initialCluster.startsWith(settings.cluster() + " ")
                || initialCluster.lines().count() != 1) {
            throw new IOException(
                    "join: the member at %s belongs to cluster %s, not \"%s\""
                            .formatted(
                                    seed,
                                    Arguments.quote(initialCluster.split(" ", 2)[0]),
                                    settings.cluster()));
        }
        return new ClusterRecord(
                settings.cluster(),
                cluster.clusterId(),
                initialCluster,
                settings.config().self(),
                true,
                cluster.addresses());
    }
}
