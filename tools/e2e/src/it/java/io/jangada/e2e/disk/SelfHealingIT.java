package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.LogFiles;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.RandomValues;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Flips bytes in the logs and stores of member processes, which repair them from their peers. */
@Tag("long")
final class SelfHealingIT {
    private static final int[] ALL = {0, 1, 2};
    private static final String REPAIRED = "jangada_log_repaired_entries_total";
    private static final String FREQUENT_CHECKPOINTS = "--snapshot-bytes=" + (4 << 20);

    /** An engine that cannot be opened is set aside, and any other is replaced in place. */
    private static final Pattern REBUILT =
            Pattern.compile(
                    "; moved it to |the damaged state was replaced|derived the store again");

    @RegisterExtension
    final EndToEndCluster cluster =
            EndToEndCluster.of(
                    "--heartbeat-interval=50",
                    "--election-timeout=500",
                    "--scrub-interval=200ms",
                    "--snapshot-catchup-entries=0");

    private final Client client = cluster.client().withTimeout(Await.TIMEOUT);
    private final List<String> server = new ArrayList<>(JangadaCommand.server());

    /** The keys of the entries that were damaged. Each has itself as its value. */
    private final List<String> markers = new ArrayList<>();

    @AfterEach
    void shutDown() throws IOException {
        cluster.shutDown();
    }

    @Test
    void damagedLogsOfAllMembersAreRepaired() throws IOException {
        assertLogsAreRepaired(() -> ALL);
    }

    @Test
    @Tag("slow")
    void damagedLogOfTheLeaderIsRepaired() throws IOException {
        assertLogsAreRepaired(this::leader);
    }

    @Test
    @Tag("slow")
    void damagedLogsOfTwoMembersAreRepaired() throws IOException {
        assertLogsAreRepaired(this::leaderAndFollower);
    }

    private void assertLogsAreRepaired(Supplier<int[]> victims) throws IOException {
        start();
        try (WriteLoad load = startLoad()) {
            damageRunningLogs(victims.get());
            load.awaitMore(20);
            damageStoppedLogs(victims.get());
            load.awaitMore(20);
            audit(load);
        }
    }

    /** In CI, PeerRepairTest covers an entry without an intact copy. */
    @Test
    @Tag("slow")
    void membersNameAnEntryThatIsDamagedEverywhereAndResumeWithOneCopy() throws IOException {
        start();
        String marker = writeMarker();
        List<LogFiles.Place> places = IntStream.of(ALL).mapToObj(i -> find(i, marker)).toList();
        cluster.kill(ALL);
        places.forEach(LogFiles.Place::flip);

        IntStream.of(ALL).forEach(this::launch);
        List<String> entries = new ArrayList<>();
        for (int member : ALL) {
            assertThat(cluster.member(member).awaitExit()).isEqualTo(JangadaCommand.HALTED);
            String last = cluster.member(member).log().lines().toList().getLast();
            assertThat(last)
                    .contains(places.get(member).segment().getName(), "no intact copy was found");
            entries.add(last.replaceFirst(".*(log entry \\d+ of term \\d+) is damaged.*", "$1"));
        }
        assertThat(entries).containsOnly(entries.getFirst());

        places.getFirst().flip();
        restart(ALL);
        checkMarkers();
    }

    /** In CI, CorruptStoreIT and DamagedStateTest cover two damaged stores. */
    @Test
    @Tag("slow")
    void corruptStoresOfTwoMembersAreRebuilt() throws IOException {
        assertStoresAreRebuilt(this::leaderAndFollower);
    }

    @Test
    @Tag("slow")
    void corruptStoreOfTheLeaderIsRebuilt() throws IOException {
        assertStoresAreRebuilt(this::leader);
    }

    private void assertStoresAreRebuilt(Supplier<int[]> victims) throws IOException {
        start(FREQUENT_CHECKPOINTS);
        RandomValues.write(client, 10);
        deleteOldestSegments();
        try (WriteLoad load = startLoad()) {
            damageStores(false, victims.get());
            load.awaitMore(20);
            damageStores(true, victims.get());
            load.awaitMore(20);
            audit(load);
        }
        IntStream.of(ALL).forEach(member -> RandomValues.check(cluster.client(member), 10));
    }

    /** The members elect a leader, which cannot help them either. */
    @Test
    @Tag("slow")
    void membersStopIfNoStoreCanBeOpened() throws IOException {
        start(FREQUENT_CHECKPOINTS);
        deleteOldestSegments();
        fillUntilNoDownloadIsLeft();
        cluster.kill(ALL);
        for (int member : ALL) {
            StoreFiles.deleteManifest(cluster.data(member));
        }

        IntStream.of(ALL).forEach(this::launch);

        for (int member : ALL) {
            assertThat(cluster.member(member).awaitExit()).isEqualTo(JangadaCommand.HALTED);
            assertThat(cluster.member(member).log().lines().toList().getLast())
                    .contains("no other member could send a snapshot");
        }
    }

    private void start(String... flags) throws IOException {
        server.addAll(List.of(flags));
        cluster.startAll(server);
        for (int member : ALL) {
            Await.sparingly(
                    "the store is on disk",
                    () -> metric(member, "jangada_store_durable_index") > 0);
        }
    }

    /** Too light to cause a checkpoint, which would make a damaged entry needless. */
    private WriteLoad startLoad() {
        return WriteLoad.start(cluster.endpoints(), 2, Duration.ofMillis(50));
    }

    private int[] leader() {
        return new int[] {cluster.awaitLeader()};
    }

    private int[] leaderAndFollower() {
        return EndToEndCluster.others((cluster.awaitLeader() + 1) % ALL.length);
    }

    private void damageRunningLogs(int... victims) {
        long[] repaired = IntStream.of(ALL).mapToLong(i -> metric(i, REPAIRED)).toArray();
        chooseEntries(victims).forEach(LogFiles.Place::flip);
        for (int member : victims) {
            awaitRepair(member, repaired[member] + 1);
        }
    }

    /** A graceful stop would flush the store, which then needs none of the entries. */
    private void damageStoppedLogs(int... victims) {
        List<LogFiles.Place> places = chooseEntries(victims);
        cluster.kill(victims);
        places.forEach(LogFiles.Place::flip);
        restart(victims);
        for (int member : victims) {
            awaitRepair(member, 1);
        }
    }

    /** Returns a place in another entry for each of {@code victims}. */
    private List<LogFiles.Place> chooseEntries(int... victims) {
        return IntStream.of(victims).mapToObj(member -> find(member, writeMarker())).toList();
    }

    /**
     * Writes an entry, and two more batches on every member. Those prove that it was fsynced, and
     * move the end of the log to another block.
     */
    private String writeMarker() {
        String marker = "marker/" + markers.size() + "/";
        markers.add(marker);
        client.put(marker, marker);
        for (int batch = 0; batch < 2; batch++) {
            String filler = "after " + markers.size() + "/" + batch;
            client.put("filler", "x".repeat(8192) + filler);
            for (int member : ALL) {
                cluster.awaitServing(member); // A search that comes too early reads every segment.
                Await.until(filler, () -> LogFiles.find(cluster.data(member), filler).isPresent());
            }
        }
        return marker;
    }

    private LogFiles.Place find(int member, String marker) {
        return LogFiles.find(cluster.data(member), marker).orElseThrow();
    }

    private void awaitRepair(int member, long repaired) {
        Await.sparingly(
                "m" + member + " repairs its log",
                () ->
                        metric(member, REPAIRED) >= repaired
                                && metric(member, "jangada_log_damaged_entries") == 0);
        assertThat(metric(member, "jangada_log_damaged_entries_found_total"))
                .isGreaterThanOrEqualTo(repaired);
    }

    private void damageStores(boolean stopped, int... victims) throws IOException {
        fillUntilNoDownloadIsLeft();
        long[] rebuilds = IntStream.of(ALL).mapToLong(this::countRebuilds).toArray();
        if (stopped) {
            cluster.kill(victims);
        }
        for (int member : victims) {
            StoreFiles.corruptAllTables(cluster.data(member));
        }
        if (stopped) {
            IntStream.of(victims).forEach(this::launch);
        }
        for (int member : victims) {
            Await.sparingly(
                    "m" + member + " rebuilds", () -> countRebuilds(member) > rebuilds[member]);
        }
        for (int member : victims) {
            cluster.awaitServing(member);

            assertThat(metric(member, "jangada_awaits_repair_snapshot")).isZero();
        }
    }

    /** Afterwards no member can rebuild its store from its own log. */
    private void deleteOldestSegments() {
        List<File> oldest =
                IntStream.of(ALL)
                        .mapToObj(member -> LogFiles.segments(cluster.data(member)).getFirst())
                        .toList();
        fillUntil("the logs are compacted", () -> oldest.stream().noneMatch(File::exists));
    }

    /** While a member has its last download, it restores that and needs no peer. */
    private void fillUntilNoDownloadIsLeft() {
        fillUntil("no download is left", () -> IntStream.of(ALL).noneMatch(this::hasDownload));
    }

    private void fillUntil(String description, BooleanSupplier condition) {
        String value = "x".repeat(1 << 20);
        Await.until(
                description,
                () -> {
                    if (condition.getAsBoolean()) {
                        return true;
                    }
                    client.put("filler", value);
                    return false;
                });
    }

    private boolean hasDownload(int member) {
        File directory = cluster.data(member).resolve("member").toFile();
        String[] names = directory.list((_, name) -> name.startsWith("snapshot-"));
        return Objects.requireNonNull(names).length > 0;
    }

    private long countRebuilds(int member) {
        return cluster.member(member).log().lines().filter(REBUILT.asPredicate()).count();
    }

    private void launch(int member) {
        cluster.start(member, cluster.command(member, cluster.data(member), server));
    }

    private void restart(int... members) {
        IntStream.of(members).forEach(this::launch);
        IntStream.of(members).forEach(cluster::awaitServing);
    }

    private void audit(WriteLoad load) {
        load.stop();
        WriteAudit.check(cluster, load, ALL);
        checkMarkers();
    }

    private void checkMarkers() {
        for (int member : ALL) {
            for (String marker : markers) {
                assertThat(cluster.client(member).get(marker).map(KeyValue::text)).contains(marker);
            }
        }
    }

    private long metric(int member, String name) {
        return MetricsScraper.read(cluster.endpoint(member), name);
    }
}
