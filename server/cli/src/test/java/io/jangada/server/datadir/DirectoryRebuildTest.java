package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.kv.History;
import io.jangada.kv.store.Store;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The copy, {@code verify} and {@code repair} of a killed member whose store lacks its last writes.
 */
@Tag("long")
final class DirectoryRebuildTest {
    private static final String EXISTING = "--initial-cluster-state=existing";
    private static final int KEYS = 5;

    /** Its log is compacted past the opening of the session in which all keys were written. */
    @TempDir private static Path killed;

    private static long lastRevision;

    @TempDir private Path data;

    @BeforeAll
    static void runMember(@TempDir Path flushed) throws Exception {
        String url = "http://127.0.0.1:" + FreePorts.free();
        String listen = "--listen-client-urls=" + url;
        String advertise = "--advertise-client-urls=" + url;
        try (Client client = Client.builder().endpoints(List.of(url)).sessions(true).build()) {
            try (TestMember member =
                    TestMember.start(
                            killed,
                            listen,
                            advertise,
                            "--snapshot-count=8",
                            "--snapshot-catchup-entries=0")) {
                member.awaitLatestClusterVersion();
                client.put("filler", "");
                Path opening = files(killed, "segment-").getFirst();
                for (int i = 0; Files.exists(opening); i++) {
                    assertThat(i).as("writes until the log is compacted").isLessThan(500);
                    client.put("filler", "x".repeat(1 << 20));
                }
                client.put("stored", "before the flush");
            }
            copy(killed.resolve("member/store"), flushed);
            try (TestMember _ = TestMember.start(killed, listen, advertise, EXISTING)) {
                client.put("first", "only in the log");
                client.put("second", "damage me");
                lastRevision = client.put("third", "only in the log").header().revision();
            }
        }
        MoreFiles.deleteDirectoryContents(
                killed.resolve("member/store"), RecursiveDeleteOption.ALLOW_INSECURE);
        copy(flushed, killed.resolve("member/store"));
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> tree = Files.walk(source)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                Path copy = target.resolve(source.relativize(file));
                Files.createDirectories(copy.resolveSibling(""));
                Files.copy(file, copy);
            }
        }
    }

    private static List<Path> files(Path directory, String pattern) throws IOException {
        try (Stream<Path> all = Files.list(directory.resolve("member"))) {
            return all.filter(file -> (file.getFileName() + "").matches("(" + pattern + ").*"))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes the files, or zeroes their first 8 KiB. */
    private static void damage(Path directory, String pattern, boolean deletes) throws IOException {
        assertThat(files(directory, pattern)).isNotEmpty();
        for (Path file : files(directory, pattern)) {
            byte[] bytes = Files.readAllBytes(file);
            Arrays.fill(bytes, 0, Math.min(bytes.length, 8192), (byte) 0);
            Files.write(file, bytes);
            if (deletes) {
                Files.delete(file);
            }
        }
    }

    private void damageEntry(String text) throws IOException {
        for (Path file : files(data, "segment-")) {
            String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(
                    file,
                    bytes.replace(text, "?".repeat(text.length())),
                    StandardCharsets.ISO_8859_1);
        }
    }

    private static String repair(Path directory, String... flags) {
        String[] command =
                Stream.concat(Stream.of("repair", "--yes", directory + ""), Stream.of(flags))
                        .toArray(String[]::new);
        CommandResult result = TestCommands.run(command);
        assertThat(result.exit()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    /** Starts the member, and checks that it has left the old history at {@code revision}. */
    private static History assertServes(Path directory, int keys, long revision) throws Exception {
        try (TestMember member = TestMember.start(directory, EXISTING)) {
            Store store = member.replica().store();
            History history = Objects.requireNonNull(store.histories().current());
            assertThat(store.keys()).isEqualTo(keys);
            assertThat(history.cause()).isEqualTo(History.Cause.REPAIRED);
            assertThat(history.forkRevision()).isEqualTo(revision);
            return history;
        }
    }

    @Test
    void copyAndVerifyCountTheLog(@TempDir Path scratch) throws Exception {
        try (DirectoryCopy copy = DirectoryCopy.open(killed, scratch)) {
            assertThat(copy.database().store().revision()).isEqualTo(lastRevision);
            assertThat(copy.omissions()).isEmpty();
            assertThat(copy.isOnlyMember()).isTrue();
        }
        assertThat(scratch).isEmptyDirectory();

        assertThat(TestCommands.run("verify", killed + "").out())
                .contains(
                        "  store          up to index ",
                        "  contents       5 keys at revision " + lastRevision)
                .containsPattern("  history        [0-9a-f]{16}, founded at ")
                .endsWith("  sound\n");
        assertThat(TestCommands.run("verify", "-w", "json", killed + "").out())
                .contains(
                        "\"store_keys\":2,\"revision\":%d,\"keys\":5,".formatted(lastRevision),
                        "\"unapplied_entries\":0");
    }

    @Test
    void verifySaysWhatItCannotApply() throws Exception {
        copy(killed, data);
        damageEntry("damage me");
        assertThat(TestCommands.run("verify", data + "").out())
                .contains("  contents       3 keys")
                .containsPattern("  omitted        entries [0-9]+ to [0-9]+ are not applied");

        MoreFiles.deleteRecursively(
                data.resolve("member/store"), RecursiveDeleteOption.ALLOW_INSECURE);
        assertThat(TestCommands.run("verify", data + "").out())
                .doesNotContain("keys at revision")
                .containsPattern(
                        "  omitted        at least [1-9][0-9]* entries of the log are not applied");
    }

    @ParameterizedTest
    @CsvSource({
        "checkpoint-, false, 0",
        "manifest-, true, 0",
        "identity, false, 0",
        "identity, true, 0",
        "vote, true, 0",
        "segment-, false, 0",
        "identity|vote|checkpoint-|manifest-, true, 0",
        "segment-, true, 3",
        "identity|vote|checkpoint-|manifest-|segment-, true, 3"
    })
    void repairKeepsAllThatStoreAndLogHold(String files, boolean deletes, int lostWrites)
            throws Exception {
        copy(killed, data);
        damage(data, files, deletes);
        assertThatThrownBy(() -> TestMember.start(data, EXISTING).close())
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("jangada repair --yes " + data);

        assertThat(repair(data)).contains("REPAIRED");

        History history = assertServes(data, KEYS - lostWrites, lastRevision - lostWrites);
        assertThat(history.firstRevision()).isGreaterThan(lastRevision);
    }

    @Test
    void damagedEntryThatTheStoreHasCostsNoLaterOne() throws Exception {
        copy(killed, data);
        damageEntry("before the flush");
        damage(data, "checkpoint-", true);

        assertThat(repair(data, "--keep-revisions"))
                .contains("5 keys", "client sessions", "cut-rebuild-1");

        assertThat(assertServes(data, KEYS, lastRevision).firstRevision()).isEqualTo(lastRevision);
        assertThat(data.resolve("member/cut-rebuild-1/identity")).exists();
        assertThat(data.resolve("member/cut-rebuild-1/store")).isNotEmptyDirectory();
    }

    @Test
    void storeBehindALinkStaysOnItsDisk(@TempDir Path disk) throws Exception {
        copy(killed, data);
        Files.move(data.resolve("member/store"), disk.resolve("store"));
        Files.createSymbolicLink(data.resolve("store"), disk.resolve("store"));
        damage(data, "identity", true);

        assertThat(repair(data)).contains("REPAIRED");

        assertThat(assertServes(data, KEYS, lastRevision).firstRevision())
                .isGreaterThan(lastRevision);
        assertThat(disk.resolve("store/cut-rebuild-1")).isNotEmptyDirectory();
    }

    @Test
    void killAtAnyStepIsCompletedByTheNextRepair() throws Exception {
        for (int steps = 0; ; steps++) {
            Path directory = data.resolve("killed-after-" + steps);
            copy(killed, directory);
            damage(directory, "checkpoint-", true);
            if (rebuildsWithin(directory, steps)) {
                assertThat(steps).isGreaterThan(10);
                return;
            }
            assertThatThrownBy(() -> TestMember.start(directory, EXISTING).close())
                    .hasMessageContaining("jangada repair --yes");

            assertThat(repair(directory)).contains("cut-rebuild-1");

            assertThat(TestCommands.run("verify", directory + "").out())
                    .contains("5 keys at revision " + lastRevision)
                    .endsWith("  sound\n");
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static boolean rebuildsWithin(Path directory, int steps) throws Exception {
        AtomicInteger left = new AtomicInteger(steps);
        Runnable kill =
                () -> {
                    if (left.getAndDecrement() == 0) {
                        throw new CancellationException();
                    }
                };
        try (Disk disk = FileDisk.open(directory.resolve("member"))) {
            Path _ =
                    new DirectoryRebuild(directory, kill)
                            .run(
                                    disk,
                                    Objects.requireNonNull(
                                            new ServerDirectory(directory).readRecord()));
            return true;
        } catch (CancellationException _) {
            return false;
        }
    }

    @Test
    void survivorIsRebuiltOnlyWithForceAndThenStartsOnlyForced() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        String slow = "--election-timeout=1000";
        try (TestMember first = TestMember.launch(data, ports, 0, slow);
                TestMember second = TestMember.launch(data, ports, 1, slow)) {
            first.awaitReady();
            second.awaitReady();
            try (Client client = first.client().build()) {
                client.put("key", "value");
            }
        }
        Path survivor = data.resolve("m0");
        damage(survivor, "identity|vote", true);
        assertThat(TestCommands.run("repair", "--yes", survivor + "").err())
                .contains("a cluster with other members");

        assertThat(repair(survivor, "--force")).contains("starts only with --force-new-cluster");

        assertThatThrownBy(() -> TestMember.launch(data, ports, 0, slow).close())
                .hasMessageContaining("--force-new-cluster");
        try (TestMember forced = TestMember.launch(data, ports, 0, "--force-new-cluster")) {
            forced.awaitReady();
            Store store = forced.replica().store();
            assertThat(store.keys()).isOne();
            assertThat(store.histories().all())
                    .last()
                    .extracting(History::cause)
                    .isEqualTo(History.Cause.FORCED);
        }
    }
}
