package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.testkit.Simulation;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JobQueueTest {
    @TempDir Path directory;

    /** Three peer ports, and then three client ports. */
    private final List<String> addresses =
            FreePorts.free(6).stream().map(port -> "127.0.0.1:" + port).toList();

    private final List<Process> processes = new CopyOnWriteArrayList<>();

    /** A member, or as number 0 a worker that hangs in its first job. It ends with its input. */
    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws IOException {
            int id = Integer.parseInt(arguments[0]);
            List<String> peers = List.of(arguments).subList(2, 5);
            List<String> ports = List.of(arguments).subList(5, 8);
            if (id == 0) {
                var client = JobQueueDemo.clientOf(ports).requestTimeout(Await.TIMEOUT).build();
                Thread.startVirtualThread(() ->
                        JobQueue.work(
                                        client,
                                        job -> {
                                            System.out.println(job);
                                            new CompletableFuture<>().join();
                                        })
                                .join());
            } else {
                var _ = JobQueue.start(Path.of(arguments[1]), id, peers, ports.get(id - 1));
            }
            System.in.transferTo(OutputStream.nullOutputStream());
            System.exit(0);
        }
    }

    private Process spawn(int id) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Child.class.getName(),
                                String.valueOf(id),
                                directory.resolve("member-" + id).toString()));
        command.addAll(addresses);
        Process process =
                new ProcessBuilder(command)
                        .redirectError(directory.resolve("log-" + processes.size()).toFile())
                        .start();
        processes.add(process);
        return process;
    }

    private static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }

    @AfterEach
    void killAll() {
        processes.forEach(JobQueueTest::kill);
    }

    @Test
    void survivesTheSimulator() {
        List<String> verbs = List.of("add", "add", "claim", "claim", "finish", "drop");
        var report =
                Simulation.of(JobQueue::new)
                        .commands(
                                JobQueue.TEXT,
                                random ->
                                        verbs.get(random.nextInt(verbs.size()))
                                                + " "
                                                + random.nextInt(200))
                        .state(queue -> List.of(queue.listWaiting(), queue.timers().size()))
                        .seeds(3)
                        .run();
        assertThat(report.crashes()).isPositive();
        assertThat(report.restores()).isPositive();
    }

    @Test
    @Tag("long")
    void runsExample() throws IOException {
        List<String> out = new CopyOnWriteArrayList<>();
        JobQueueDemo.run(directory, addresses.subList(0, 3), addresses.subList(3, 6), out::add);
        assertThat(out)
                .contains("claim 3: true")
                .endsWith(
                        "another worker runs job 1",
                        "another worker runs job 2",
                        "another worker runs job 3");
    }

    @Test
    @Tag("long")
    void runsEveryJobWhileAWorkerAndAllMembersAreKilled() throws IOException {
        List<Process> members = List.of(spawn(1), spawn(2), spawn(3));
        Process hanging = spawn(0);
        Set<Long> done = ConcurrentHashMap.newKeySet();
        try (var client =
                JobQueueDemo.clientOf(addresses.subList(3, 6))
                        .requestTimeout(Await.TIMEOUT)
                        .build()) {
            assertThat(client.propose("add 0").join().orElseThrow()).isTrue();
            assertThat(hanging.inputReader().readLine()).isEqualTo("0");
            kill(hanging);
            var worker = JobQueue.work(client, done::add);
            var added =
                    LongStream.rangeClosed(1, 30)
                            .mapToObj(job -> client.propose("add " + job))
                            .toList();
            Await.until(() -> !done.isEmpty());
            members.forEach(JobQueueTest::kill);
            spawn(1);
            spawn(2); // The third member stays down.
            assertThat(added).allMatch(outcome -> outcome.join().orElseThrow());
            assertThat(client.propose("add 31").join().orElseThrow()).isTrue();
            Await.until(() -> done.size() == 32 || worker.isDone());
            assertThat(worker).isNotDone();
            assertThat(done)
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(0, 31).boxed().toList());
        }
    }
}
