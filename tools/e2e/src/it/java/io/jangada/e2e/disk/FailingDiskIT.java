package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.ClusterHistoryChecker;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.EngineActivity;
import io.jangada.e2e.support.HistoryClients;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.RandomValues;
import io.jangada.e2e.support.Strace;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A member whose disk fails once under load stops at once, with one line that gives the reason. The
 * other members continue, the member recovers on restart, and no acknowledged write is lost.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FailingDiskIT {
    /**
     * The limit from the failed system call to the exit. It takes milliseconds on an idle machine.
     */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

    private static final Duration PROGRESS_TIMEOUT = Await.TIMEOUT;
    private static final int PUTS = 20;
    private static final int VALUES = 20;
    private static final String ROOM_PROBE = "room-probe";
    private static final String REOPENED = "restarting the member on the same store";

    @RegisterExtension
    static final EndToEndCluster CLUSTER = EndToEndCluster.of(EngineActivity.flags());

    /** Shared by all tests, like the cluster. */
    private static final HistoryClients CLIENTS = new HistoryClients(CLUSTER, 9);

    private static final ClusterHistoryChecker CHECKER = new ClusterHistoryChecker(CLUSTER);

    @BeforeAll
    static void requireTools() {
        Strace.require();
    }

    @AfterAll
    static void close() {
        CLIENTS.close();
    }

    @Test
    void leaderStopsWhenWalFsyncFails() {
        stopsWhenWalWriteOrFsyncFails(true, "fdatasync", "EIO", 1, "Input/output error");
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "false, fdatasync, EIO, 7, Input/output error",
        "true, pwrite64, EIO, 4, Input/output error"
    })
    void stopsWhenWalWriteOrFsyncFails(
            boolean onLeader, String call, String error, int nth, String message) {
        int leader = CLUSTER.awaitLeader();
        int victim = onLeader ? leader : EndToEndCluster.others(leader)[0];
        try (RunningClients running = new RunningClients()) {
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            Strace strace = injectFailure(victim, "append", call, error, nth);
            assertStops(victim, strace, "write or fsync of segment-[0-9]+ failed: " + message);
            int[] others = EndToEndCluster.others(victim);
            assertThat(CLUSTER.awaitLeader(others)).isNotEqualTo(victim);
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            CLUSTER.start(victim);
            running.check();
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"false, pwrite64, ENOSPC", "true, fdatasync, EDQUOT"})
    void survivesWalWriteOrFsyncThatFindsNoRoom(boolean onLeader, String call, String error) {
        int leader = CLUSTER.awaitLeader();
        int victim = onLeader ? leader : EndToEndCluster.others(leader)[0];
        try (RunningClients running = new RunningClients()) {
            int before = recoveries(victim);
            Strace strace = injectFailure(victim, "append", call, error, 3);
            Await.until("the write is repeated", () -> recoveries(victim) > before);
            assertThat(strace.detach()).contains(Strace.INJECTED);
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            assertThat(CLUSTER.member(victim).isAlive()).isTrue();
            running.check();
        }
    }

    private static int recoveries(int member) {
        return CLUSTER.member(member).log().split("the disk has room again for segment", -1).length
                - 1;
    }

    /** The flush thread writes a table file, and then the manifest that lists it. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"true, write", "false, fdatasync"})
    void stopsWhenWriteOrFsyncOfTheStoreFails(boolean onLeader, String call) {
        int leader = CLUSTER.awaitLeader();
        int victim = onLeader ? leader : EndToEndCluster.others(leader)[0];
        try (RunningClients running = new RunningClients()) {
            EngineActivity.await(CLUSTER, victim);
            long thread = CLUSTER.member(victim).nativeThreadId("rocksdb:high");
            Strace strace = Strace.inject(CLUSTER, thread, call, "error=EIO:when=1");
            assertStopsWith(victim, strace, storeFailure(victim, "([0-9]+\\.sst|MANIFEST-[0-9]+)"));
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            CLUSTER.start(victim);
            running.check();
        }
    }

    /** RocksDB resumes after ENOSPC, but not after EDQUOT, and df does not show a user's quota. */
    @Test
    @Tag("slow")
    void survivesFlushThatExceedsAQuota() {
        int victim = EndToEndCluster.others(CLUSTER.awaitLeader())[0];
        var member = CLUSTER.member(victim);
        try (RunningClients running = new RunningClients()) {
            EngineActivity.await(CLUSTER, victim);
            int earlier = member.log().length();
            Strace strace =
                    exceedQuota(victim, "write", activeEngine(victim), activeEngine(victim));
            Await.until(
                    "the member has tested for room",
                    () -> !member.isAlive() || strace.trace().contains(ROOM_PROBE));
            assertThat(member.isAlive()).as(member.log()).isTrue();
            assertThat(member.log().substring(earlier))
                    .contains("the disk is full")
                    .doesNotContain(REOPENED);
            assertThat(diskFullGauge(victim)).isOne();
            var read = Operation.Get.of(Range.key("any")).asSerializable();
            assertThat(CLUSTER.client(victim).get(read).header().revision()).isGreaterThan(1);
            assertThat(strace.detach()).contains(Strace.INJECTED);

            Await.until(
                    "the store is opened again",
                    () -> member.log().indexOf(REOPENED, earlier) >= 0);
            EngineActivity.await(CLUSTER, victim);
            assertThat(diskFullGauge(victim)).isZero();
            assertThat(member.isAlive()).isTrue();
            running.check();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "fsync"})
    @Tag("slow")
    void snapshotThatExceedsAQuotaIsImportedOnceThereIsRoom(String call) {
        int leader = CLUSTER.awaitLeader();
        int victim = EndToEndCluster.others(leader)[0];
        try (RunningClients running = new RunningClients()) {
            EngineActivity.await(CLUSTER, victim);
            CLUSTER.kill(victim);
            EngineActivity.await(CLUSTER, leader);
            EngineActivity.await(CLUSTER, leader);
            long missed =
                    MetricsScraper.read(CLUSTER.endpoint(leader), "jangada_store_durable_index");
            for (int other : EndToEndCluster.others(victim)) {
                Await.sparingly(
                        "the log lacks what the killed member needs",
                        () ->
                                MetricsScraper.read(
                                                CLUSTER.endpoint(other), "jangada_log_first_index")
                                        > missed);
            }
            Path active = activeEngine(victim);
            Path next =
                    active.resolveSibling(
                            "engine-" + (numberOf(active.getFileName().toString()) + 1));
            int earlier = CLUSTER.member(victim).log().length();
            CLUSTER.start(victim);
            var member = CLUSTER.member(victim);
            member.signal("STOP");
            Strace strace = exceedQuota(victim, call, next, activeEngine(leader));
            member.signal("CONT");
            String waiting =
                    call.equals("write")
                            ? "cannot import the snapshot"
                            : "the disk is full: the storage engine";
            Await.until(
                    "the import waits",
                    () -> !member.isAlive() || member.log().indexOf(waiting, earlier) >= 0);
            assertThat(strace.detach()).contains(Strace.INJECTED);
            assertThat(member.isAlive()).as(member.log()).isTrue();
            EngineActivity.await(CLUSTER, victim);
            running.check();
        }
    }

    private static long diskFullGauge(int member) {
        return MetricsScraper.read(CLUSTER.endpoint(member), "jangada_disk_full");
    }

    private static Path activeEngine(int member) {
        Path store = CLUSTER.data(member).resolve("member/store");
        String[] engines = store.toFile().list((_, name) -> name.matches("engine-[0-9]+"));
        return store.resolve(assertThat(engines).singleElement().actual());
    }

    private static long numberOf(String fileName) {
        return Long.parseLong(fileName.replaceAll("[^0-9]", ""));
    }

    /**
     * Fails every such system call on the test for room, and on the table files in {@code engine}
     * that have the numbers of the latest or the next ones in {@code source}.
     */
    private static Strace exceedQuota(int member, String call, Path engine, Path source) {
        long last =
                Stream.of(source.toFile().list((_, name) -> name.endsWith(".sst")))
                        .mapToLong(FailingDiskIT::numberOf)
                        .max()
                        .orElseThrow();
        List<String> arguments = new ArrayList<>(List.of("-f", "-y", "-e", "trace=" + call));
        arguments.addAll(List.of("-e", "inject=" + call + ":error=EDQUOT"));
        arguments.addAll(List.of("-p", Long.toString(CLUSTER.member(member).pid())));
        arguments.addAll(List.of("-P", engine.resolveSibling(ROOM_PROBE).toString()));
        for (long number = Math.max(1, last - 500); number <= last + 1000; number++) {
            arguments.addAll(
                    List.of("-P", engine.resolve("%06d.sst".formatted(number)).toString()));
        }
        Path log = CLUSTER.directory().resolve("quota" + System.nanoTime());
        return Strace.attach(log, arguments.toArray(String[]::new));
    }

    /** Runs last, because its writes are not part of the clients' history. */
    @Test
    @Tag("slow")
    @Order(Integer.MAX_VALUE)
    void replacesAStoreThatCannotBeRead() throws IOException {
        int victim = EndToEndCluster.others(CLUSTER.awaitLeader())[0];
        RandomValues.write(CLUSTER.client(), VALUES);
        RandomValues.check(CLUSTER.client(victim), VALUES);
        CLUSTER.member(victim).signal("TERM"); // flushes the values, and empties the caches
        assertThat(CLUSTER.member(victim).awaitExit()).isZero();
        CLUSTER.start(victim);
        CLUSTER.awaitServing(victim);

        List<String> arguments = new ArrayList<>(List.of("-f", "-ttt", "-e", "trace=pread64"));
        arguments.addAll(List.of("-e", "inject=pread64:error=EIO"));
        arguments.addAll(List.of("-p", Long.toString(CLUSTER.member(victim).pid())));
        try (Stream<Path> files = Files.walk(CLUSTER.data(victim).resolve("member/store"))) {
            files.map(Path::toString)
                    .filter(file -> file.endsWith(".sst"))
                    .forEach(file -> arguments.addAll(List.of("-P", file)));
        }
        Strace strace =
                Strace.attach(
                        CLUSTER.directory().resolve("reads"), arguments.toArray(String[]::new));
        try {
            RandomValues.check(CLUSTER.client(victim).withTimeout(Await.TIMEOUT), VALUES);
        } finally {
            assertThat(strace.detach()).contains(Strace.INJECTED);
        }
        assertThat(CLUSTER.member(victim).log())
                .contains("the store is corrupt", ".sst: Input/output error");
    }

    private static String storeFailure(int member, String file) {
        String store = Pattern.quote(CLUSTER.data(member).resolve("member/store").toString());
        return ".*" + store + "/engine-[0-9]+/" + file + ": Input/output error.*";
    }

    /** Both a candidate and a voter write the vote file before they send anything. */
    @Test
    @Tag("slow")
    void stopsWhenVoteCannotBePersisted() {
        int leader = CLUSTER.awaitLeader();
        int victim = EndToEndCluster.others(leader)[0];
        try (RunningClients running = new RunningClients()) {
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            Strace strace = injectFailure(victim, "vote", "fsync,fdatasync", "EIO", 1);
            CLUSTER.kill(leader);
            assertStops(victim, strace, "write or fsync of vote failed: Input/output error");
            CLUSTER.start(victim);
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            CLUSTER.start(leader);
            running.check();
        }
    }

    /** Runs the clients for the duration of a test, and checks their history at its end. */
    private static final class RunningClients implements AutoCloseable {
        RunningClients() {
            CLIENTS.start();
        }

        void check() {
            CLIENTS.awaitMore(PUTS, PROGRESS_TIMEOUT);
            CLIENTS.stop();
            CHECKER.checkAll(CLIENTS);
        }

        @Override
        public void close() {
            CLIENTS.stop();
        }
    }

    /** Makes the n-th of these system calls from now on fail. */
    private static Strace injectFailure(
            int member, String threadName, String calls, String error, int nth) {
        String injection = "error=" + error + ":when=" + nth;
        return Strace.inject(CLUSTER, member, threadName, calls, injection);
    }

    private static void assertStops(int member, Strace strace, String reason) {
        assertStopsWith(member, strace, reason + "; .+; then restart the member");
    }

    private static void assertStopsWith(int member, Strace strace, String message) {
        assertThat(CLUSTER.member(member).awaitExit()).isEqualTo(JangadaCommand.HALTED);
        long millis = Strace.millisToExit(strace.awaitEnd());
        System.out.println("stopped " + millis + " ms after the call failed");
        assertThat(millis).isLessThan(STOP_LIMIT.toMillis());
        List<String> lines = CLUSTER.member(member).log().lines().toList();
        // Only the lines of this run. Earlier runs wrote to the same file.
        int start = lines.size() - 1;
        while (start >= 0 && !lines.get(start).contains("ready to serve client requests")) {
            start--;
        }
        assertThat(lines.subList(start + 1, lines.size()))
                .filteredOn(line -> line.contains("jangada: fatal: "))
                .singleElement()
                .asString()
                .matches("\\S+Z ERROR jangada: fatal: " + message);
    }
}
