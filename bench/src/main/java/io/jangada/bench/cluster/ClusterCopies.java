package io.jangada.bench.cluster;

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
    public static ProcessCluster startStandby(ProcessCluster source, Path directory)
            throws IOException {
        String endpoints =
                IntStream.range(0, source.size())
                        .mapToObj(source::clientUrl)
                        .collect(Collectors.joining(","));
        List<String> flags = new ArrayList<>(List.of("--follow=" + endpoints));
        if (source.certificates != null) {
            flags.addAll(source.certificates.followFlags());
        }
        return ProcessCluster.start(
                ProcessCluster.unstarted(directory, source.certificates, flags),
                standby ->
                        IntStream.range(0, ProcessCluster.MEMBERS)
                                .forEach(i -> standby.awaitKey(i, ProcessCluster.READY)));
    }

    /** Restores three members at the same time, starts them and waits until all serve. */
    public static ProcessCluster startRestored(Path snapshot, Path directory)
            throws IOException, InterruptedException {
        return startRestored(List.of(snapshot.toString()), directory, null);
    }

    /** As above, from the backup that these arguments of {@code snapshot restore} name. */
    public static ProcessCluster startRestored(
            List<String> origin, Path directory, @Nullable BenchCertificates certificates)
            throws IOException, InterruptedException {
        ProcessCluster cluster = ProcessCluster.unstarted(directory, certificates, List.of());
        List<Callable<String>> restores = new ArrayList<>();
        for (int i = 0; i < ProcessCluster.MEMBERS; i++) {
            var command =
                    new ArrayList<>(List.of(ProcessCluster.launcher(), "snapshot", "restore"));
            command.addAll(origin);
            command.addAll(cluster.identityFlags(i));
            restores.add(() -> ExternalCommands.run(command));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(ProcessCluster.MEMBERS)) {
            for (Future<String> restore : threads.invokeAll(restores)) {
                if (restore.state() == Future.State.FAILED) {
                    Throwable cause = restore.exceptionNow();
                    throw new IOException(cause.getMessage(), cause);
                }
            }
        }
        return ProcessCluster.start(cluster);
    }
}
