package io.jangada.embedded;

import io.jangada.embedded.internal.ClusterRecord;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.FormerMemberLookup;
import io.jangada.transport.Joining;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Asks the seeds or the other founders of a new directory's member for the cluster's identity and
 * members.
 */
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

    /**
     * Returns the record for a founding member's empty directory. If the member has run before in a
     * cluster that was restored or forced, the record has that cluster's id, so that it can be
     * re-admitted.
     */
    static ClusterRecord foundOrRejoin(MemberSettings settings) {
        ServerId self = settings.config().self();
        ClusterRecord founding =
                ClusterRecord.founding(settings.cluster(), self, settings.founders());
        List<String> own = settings.founders().urls().getOrDefault(self, List.of());
        SortedMap<ServerId, List<Address>> others = settings.founders().sockets();
        others.remove(self);
        return FormerMemberLookup.find(
                        others.values().stream().flatMap(List::stream).toList(),
                        settings.cluster(),
                        own,
                        settings.tls())
                .filter(cluster -> own.equals(cluster.addresses().urls().get(self)))
                .filter(cluster -> hasName(cluster, settings.cluster()))
                .filter(cluster ->
                        cluster.clusterId() != founding.clusterId()
                                || !cluster.initialCluster().equals(founding.initialCluster()))
                .map(cluster -> joinedRecord(settings, cluster))
                .orElse(founding);
    }

    private static boolean hasName(Joining cluster, String name) {
        return cluster.initialCluster().startsWith(name + " ")
                && cluster.initialCluster().lines().count() == 1;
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
        if (!hasName(cluster, settings.cluster())) {
            throw new IOException(
                    "join: the member at %s belongs to cluster %s, not \"%s\""
                            .formatted(
                                    seed,
                                    Arguments.quote(initialCluster.split(" ", 2)[0]),
                                    settings.cluster()));
        }
        return joinedRecord(settings, cluster);
    }

    private static ClusterRecord joinedRecord(MemberSettings settings, Joining cluster) {
        return new ClusterRecord(
                settings.cluster(),
                cluster.clusterId(),
                cluster.initialCluster(),
                settings.config().self(),
                true,
                cluster.addresses());
    }
}
