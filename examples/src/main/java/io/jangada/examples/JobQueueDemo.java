package io.jangada.examples;

import io.jangada.embedded.RaftClient;
import io.jangada.embedded.RaftClientBuilder;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs a {@link JobQueue} on three members, with a worker that takes over an abandoned job. */
final class JobQueueDemo {
    private JobQueueDemo() {}

    static RaftClientBuilder<String, Boolean> clientOf(List<String> ports) {
        return RaftClient.builder(JobQueue.TEXT, JobQueue.OK)
                .cluster("jobs")
                .seeds(ports.toArray(String[]::new));
    }

    @SuppressWarnings("try") // The members only need to run.
    static void run(Path directory, List<String> peers, List<String> ports, Consumer<String> out)
            throws IOException {
        try (var first = JobQueue.start(directory.resolve("1"), 1, peers, ports.get(0));
                var second = JobQueue.start(directory.resolve("2"), 2, peers, ports.get(1));
                var third = JobQueue.start(directory.resolve("3"), 3, peers, ports.get(2));
                var client = clientOf(ports).build()) {
            for (String command : List.of("add 1", "add 2", "add 3", "claim 3")) {
                out.accept(command + ": " + client.propose(command).join().orElseThrow());
            }
            out.accept("the worker that claimed job 3 never finishes it");
            CompletableFuture<Boolean> takenOver = new CompletableFuture<>();
            var worker =
                    JobQueue.work(
                            client,
                            job -> {
                                out.accept("another worker runs job " + job);
                                if (job == 3) {
                                    takenOver.complete(true);
                                }
                            });
            CompletableFuture.anyOf(takenOver, worker).join();
        }
    }
}
