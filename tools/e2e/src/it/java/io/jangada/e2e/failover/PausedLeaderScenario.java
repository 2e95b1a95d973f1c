package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The tests of reads at a paused leader. After the pause it briefly believes that it still leads.
 * It must not serve reads from its own state then, because a successor has acknowledged writes
 * (W14).
 *
 * <p>The length of that moment depends on which thread the system wakes first. Each test forces the
 * worst order for one place that could check the local role instead of a quorum. The first test
 * fails if {@code Replica.read} trusts the published status, and the second if the core serves
 * {@code Input.Read} at once as leader.
 */
public abstract class PausedLeaderScenario {
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration HELD = Duration.ofMillis(100);
    private static final Duration SPINNING = Duration.ofSeconds(2);
    private static final int READERS = 20;
    private static final int READS_MIN = 100;
    private static final int READS_MAX = 1_000;
    private static final int WRITES_MIN = 100;
    private static final String KEY = "paused";

    private final EndToEndCluster cluster;

    /** The revision of the last acknowledged write. */
    private long revision;

    private int writes;

    private final List<PendingRead> reads = new ArrayList<>();

    /** A read in flight at the paused leader, with the lowest revision that it may return. */
    private record PendingRead(long revisionMin, CompletableFuture<Long> result) {}

    public PausedLeaderScenario(EndToEndCluster cluster) {
        this.cluster = cluster;
    }

    /** Keeps every processor busy, so that the thread with the lowest priority runs last. */
    private static final class CpuHog implements AutoCloseable {
        private volatile boolean ended;

        CpuHog() {
            for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            while (!ended) {
                                Thread.onSpinWait();
                            }
                        });
            }
        }

        @Override
        public void close() {
            ended = true;
        }
    }

    /**
     * The Raft thread wakes after the clients' event loops, so the member has not stepped down when
     * the reads arrive.
     */
    @Test
    void readsAreNotStaleWhenRaftThreadWakesLast() {
        Tools.require("chrt");
        int leader = cluster.awaitLeader();
        String thread = Long.toString(cluster.member(leader).threadId("raft"));
        List<String> lowestPriority = List.of("chrt", "--idle", "--pid", "0", thread);
        assertThat(TestProcess.run(cluster.directory(), lowestPriority))
                .isEqualTo(new TestProcess.ExitResult("", 0));
        pause(leader);
        // Restart the member, because only root may raise a thread's priority again.
        cluster.kill(leader);
        cluster.start(leader);
        cluster.awaitServing(leader);
    }

    /**
     * The Raft thread wakes much later and in the middle of an iteration, in which it has already
     * read its clock and was still the leader.
     */
    @Test
    void readsAreNotStaleWhenRaftThreadResumesMidIteration() {
        Strace.require();
        int leader = cluster.awaitLeader();
        long thread = cluster.member(leader).threadId("raft");
        Strace hold =
                Strace.attach(
                        cluster.directory().resolve("strace"),
                        "-p",
                        Long.toString(thread),
                        "-e",
                        "trace=writev,sendto,sendmsg",
                        "-e",
                        "inject=writev,sendto,sendmsg:delay_exit=8000000:when=1");
        awaitHeld(cluster.member(leader).pid(), thread);
        pause(leader);
        hold.detach();
    }

    private void pause(int leader) {
        int[] others = EndToEndCluster.others(leader);
        List<String> survivors = List.of(cluster.endpoint(others[0]), cluster.endpoint(others[1]));
        List<Client> readers = new ArrayList<>();
        try (Client writer = Client.builder().endpoints(survivors).build()) {
            for (int i = 0; i < READERS; i++) {
                readers.add(reader(leader));
            }
            readers.forEach(reader -> reader.get(KEY)); // establishes the read lease, if enabled
            cluster.member(leader).signal("STOP");
            long stopped = System.nanoTime();
            readers.forEach(this::read);
            while (System.nanoTime() - stopped < PAUSE.toNanos() || writes < WRITES_MIN) {
                write(writer);
                if (reads.size() < READS_MAX) {
                    read(readers.get(reads.size() % readers.size()));
                }
            }
            assertThat(cluster.awaitLeader(others)).isNotEqualTo(leader);
            readers.forEach(this::read);
            assertThat(reads.stream().filter(read -> !read.result().isDone()))
                    .as("reads in flight")
                    .hasSizeGreaterThanOrEqualTo(READS_MIN);
            try (CpuHog _ = new CpuHog()) {
                cluster.member(leader).signal("CONT");
                boolean _ =
                        Await.within(
                                SPINNING,
                                () -> reads.stream().allMatch(read -> read.result().isDone()));
            }
            check();
        } finally {
            cluster.member(leader).signal("CONT");
            readers.forEach(Client::close);
        }
        cluster.awaitServing(leader);
    }

    /** Returns a client with its own connection, established before the pause. */
    private Client reader(int leader) {
        Client reader =
                Client.builder()
                        .endpoints(List.of(cluster.endpoint(leader)))
                        .timeout(Await.TIMEOUT)
                        .build();
        reader.status(cluster.endpoint(leader));
        return reader;
    }

    private void write(Client writer) {
        try {
            revision = writer.put(KEY, "value").header().revision();
            writes++;
        } catch (CallException noSuccessorYet) {
            // It may come into effect later, at a higher revision.
        }
    }

    private void read(Client reader) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                result.complete(reader.get(KEY).map(KeyValue::modRevision).orElse(0L));
            } catch (CallException failed) {
                result.completeExceptionally(failed);
            }
        });
        reads.add(new PendingRead(revision, result));
    }

    private void check() {
        int answered = 0;
        for (PendingRead read : reads) {
            Await.until("an answer", () -> read.result().isDone());
            if (!read.result().isCompletedExceptionally()) {
                answered++;
                assertThat(read.result().join())
                        .as("begun when revision %d was acknowledged", read.revisionMin())
                        .isGreaterThanOrEqualTo(read.revisionMin());
            }
        }
        System.out.printf("%d reads at the paused leader, %d answered%n", reads.size(), answered);
    }

    /**
     * Waits until strace holds the thread for a long time. It also stops it for microseconds at
     * every system call.
     */
    private static void awaitHeld(long pid, long thread) {
        long[] since = {System.nanoTime()};
        Await.until(
                "the thread is held",
                () -> {
                    if (!isTraced(pid, thread)) {
                        since[0] = System.nanoTime();
                    }
                    return System.nanoTime() - since[0] > HELD.toNanos();
                });
    }

    private static boolean isTraced(long pid, long thread) {
        try {
            return Files.readString(Path.of("/proc/" + pid + "/task/" + thread + "/status"))
                    .contains("State:\tt ");
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
