package io.jangada.bench.cluster;

import io.jangada.testing.cluster.MemberHosts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts clusters that get their data from another one, as its standby or from its backup. */
public final class ClusterCopies {
    private ClusterCopies() {}

    /**
     * Starts three members that follow {@code source}, and waits until all have copied it. They use
     * its certificates, if it has any.
     */
    public static BenchCluster startStandby(BenchCluster source, Path directory, String... more)
            throws IOException {
        String endpoints =
                IntStream.range(0, source.size())
                        .mapToObj(source::clientUrl)
                        .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add("--follow=" + endpoints);
        if (source.certificates != null) {
            flags.addAll(source.certificates.followFlags());
        }
        return unstarted(directory, source.certificates, flags).startAll(ClusterCopies::awaitCopy);
    }

    private static void awaitCopy(BenchCluster standby) {
        IntStream.range(0, standby.size()).forEach(i -> standby.awaitKey(i, BenchCluster.READY));
    }

    /**
     * Restores three members at the same time, starts them and waits until all serve. {@code
     * origin} has the arguments of {@code snapshot restore} that name the backup.
     */
    public static BenchCluster startRestored(
            List<String> origin, Path directory, @Nullable BenchCertificates certificates)
            throws IOException, InterruptedException {
        BenchCluster cluster = unstarted(directory, certificates, List.of());
        List<Callable<String>> restores = new ArrayList<>();
        for (int i = 0; i < BenchCluster.MEMBERS; i++) {
            var command = new ArrayList<>(List.of(ServerProduct.launcher(), "snapshot", "restore"));
            command.addAll(origin);
            command.addAll(cluster.identityFlags(i, cluster.data(i)));
            restores.add(() -> ExternalCommands.run(command));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(BenchCluster.MEMBERS)) {
            for (Future<String> restore : threads.invokeAll(restores)) {
                if (restore.state() == Future.State.FAILED) {
                    Throwable cause = restore.exceptionNow();
                    throw new IOException(cause.getMessage(), cause);
                }
            }
        }
        return cluster.startAll(BenchCluster::awaitReady);
    }

    private static BenchCluster unstarted(
            Path directory, @Nullable BenchCertificates certificates, List<String> flags)
            throws IOException {
        int size = BenchCluster.MEMBERS;
        return new BenchCluster(
                ServerProduct.JANGADA, directory, size, MemberHosts.LOOPBACK, certificates, flags);
    }
}
