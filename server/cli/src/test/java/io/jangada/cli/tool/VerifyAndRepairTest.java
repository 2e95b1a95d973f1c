package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.cli.TestCommands;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;
import io.jangada.testing.server.SessionCalls;
import io.jangada.testing.server.StoreFiles;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/** {@code verify} and {@code repair}, on the data of members that ran in this JVM. */
@Tag("long")
final class VerifyAndRepairTest {
    private static final String EXISTING = "--initial-cluster-state=existing";
    private static final String SNAPSHOTS = "--snapshot-count=8";
    private static final String COMPACTING = "--snapshot-catchup-entries=0";

    @TempDir private Path data;

    /**
     * Writes {@code keys} keys and stops the member. With snapshots, it waits for a snapshot first.
     */
    private void run(int keys, String... flags) throws Exception {
        try (TestMember member = TestMember.start(data, flags)) {
            member.awaitLatestClusterVersion();
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(member.channel());
            for (int i = 1; i <= keys; i++) {
                kv.put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key-%03d".formatted(i)))
                                .setValue(ByteString.copyFromUtf8("some value"))
                                .build());
            }
            if (List.of(flags).contains(SNAPSHOTS)) {
                MetricsScrape.await(member, "jangada_snapshot_index", index -> index > 0);
            }
        }
    }

    /** Leaves the writes only in the log, as a crash before the store's first flush does. */
    private static void loseStore(Path directory) throws IOException {
        MoreFiles.deleteRecursively(
                directory.resolve("member/store"), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    private long count(String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add(EXISTING);
        try (TestMember member = TestMember.start(data, all.toArray(String[]::new))) {
            return KVGrpc.newBlockingStub(member.channel())
                    .range(
                            RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("key-"))
                                    .setRangeEnd(ByteString.copyFromUtf8("key."))
                                    .setCountOnly(true)
                                    .build())
                    .getCount();
        }
    }

    /**
     * Flips one bit of {@code text} in the first file that has it and starts with {@code prefix}.
     */
    private Path corrupt(String prefix, String text) throws IOException {
        return corrupt(data, prefix, text);
    }

    private static Path corrupt(Path data, String prefix, String text) throws IOException {
        byte[] wanted = text.getBytes(StandardCharsets.UTF_8);
        try (Stream<Path> files = Files.list(data.resolve("member"))) {
            for (Path file : files.sorted().toList()) {
                if (!(file.getFileName() + "").startsWith(prefix)) {
                    continue;
                }
                byte[] bytes = Files.readAllBytes(file);
                for (int at = 0; at + wanted.length <= bytes.length; at++) {
                    if (bytes[at] == wanted[0]
                            && Arrays.equals(
                                    bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
                        flip(file, at);
                        return file;
                    }
                }
            }
        }
        throw new AssertionError(text + " is in no file " + prefix);
    }

    private static void flip(Path file, long at) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at);
            int old = bytes.read();
            bytes.seek(at);
            bytes.write(old ^ 1);
        }
    }

    /** Returns the checksum and the modification time of every file in the directory. */
    private Map<String, String> contents() throws Exception {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                CRC32 checksum = new CRC32();
                try (var in = new CheckedInputStream(Files.newInputStream(file), checksum)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
                contents.put(
                        file + "", checksum.getValue() + " " + Files.getLastModifiedTime(file));
            }
        }
        return contents;
    }

    @Test
    void verifySummarizesIntactDirectoryWithoutChangingIt() throws Exception {
        run(20, SNAPSHOTS, COMPACTING);
        Map<String, String> before = contents();
        CommandResult result = TestCommands.run("verify", "--black-box", data.toString());
        assertThat(result.err()).isEmpty();
        assertThat(result.exit()).as(result.out()).isZero();
        assertThat(result.out())
                .startsWith(data + System.lineSeparator())
                .containsPattern("  member         [0-9a-f]+\n")
                .containsPattern("  vote           term [0-9]+, for [0-9a-f]+\n")
                .containsPattern(
                        "  entries        [0-9]+, index 1 to 2[0-9], term [0-9]+ to [0-9]+\n")
                .containsPattern("  usable         up to index 2[0-9] of term [0-9]+\n")
                .containsPattern(
                        "  snapshots      (up to index [0-9]+ of term [0-9]+, [0-9]+ bytes(;"
                                + " )?)+\n")
                .containsPattern("  store          20 keys at revision 21, ")
                .containsPattern("  configuration  voters [0-9a-f]+\n")
                .endsWith("  sound" + System.lineSeparator());
        CommandResult json = TestCommands.run("verify", "-w", "json", data.toString());
        assertThat(json.exit()).isZero();
        assertThat(json.out())
                .startsWith("[{\"directory\":\"" + data + "\",\"damaged\":false,\"starts\":true,")
                .containsPattern(
                        "\"first_index\":1,\"last_index\":(2[0-9]),\"entries\":2[0-9],\"usable_index\":\\1,\"usable_term\":[0-9]+,")
                .containsPattern("\"snapshot_index\":[0-9]+,\"bytes\":[0-9]+,\"store_index\":")
                .endsWith("\"findings\":[]}]" + System.lineSeparator());
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void verifyReportsTheStoreWithoutChangingIt() throws Exception {
        run(20, SNAPSHOTS);
        Map<String, String> before = contents();
        CommandResult result = TestCommands.run("verify", data.toString());
        assertThat(result.err()).isEmpty();
        assertThat(result.exit()).as(result.out()).isZero();
        assertThat(result.out())
                .containsPattern(
                        "  store          20 keys at revision 21, up to index 2[0-9] of term"
                                + " [0-9]+, [1-9][0-9]+ bytes on disk\n")
                .contains("  revision       21 in the store\n");
        assertThat(TestCommands.run("verify", "-w", "json", data.toString()).out())
                .containsPattern("\"store_index\":2[0-9],\"store_revision\":21,\"store_keys\":20,");
        assertThat(TestCommands.run("repair", "--yes", data.toString()).out())
                .contains("nothing to repair");
        assertThat(contents()).isEqualTo(before);
    }

    /** Writes values that a start does not read, and that fill a table. */
    private static void writeValues(TestMember member, int count, int bytes) {
        member.awaitLatestClusterVersion();
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        for (int i = 0; i < count; i++) {
            KVGrpc.newBlockingStub(member.channel())
                    .put(
                            PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("key-" + i))
                                    .setValue(ByteString.copyFrom(value))
                                    .build());
        }
    }

    @Test
    void corruptStoreIsNamedAndRebuiltFromACompleteLog() throws Exception {
        try (TestMember member = TestMember.start(data)) {
            writeValues(member, 5, 20_000);
        }
        String table = StoreFiles.corruptValues(data);
        Map<String, String> before = contents();
        CommandResult verify = TestCommands.run("verify", data.toString());
        assertThat(verify.exit()).isEqualTo(1);
        assertThat(verify.out())
                .containsPattern("  DAMAGED        store: .*" + table)
                .contains("the server will fail the reads of the corrupt data");
        CommandResult dryRun = TestCommands.run("repair", data.toString());
        assertThat(dryRun.exit()).isEqualTo(1);
        assertThat(dryRun.out())
                .contains(table, "no entry: the member rebuilds the store from its log\n");
        assertThat(contents()).isEqualTo(before);

        CommandResult done = TestCommands.run("repair", "--yes", data.toString());
        assertThat(done.exit()).as(done.err()).isZero();
        assertThat(data.resolve("member/store/corrupt").resolve(table)).exists();
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
        assertThat(count()).isEqualTo(5);
    }

    @Test
    void storeIsVerifiedAndKeptDespiteADamagedCurrentFile() throws Exception {
        try (TestMember member = TestMember.start(data)) {
            writeValues(member, 5, 20_000);
        }
        Files.writeString(StoreFiles.largestTable(data).resolveSibling("CURRENT"), "MANIFE");
        Map<String, String> before = contents();

        assertThat(TestCommands.run("verify", data.toString()).out())
                .contains("CURRENT", "the file will be written again")
                .doesNotContain("restore a backup");
        assertThat(contents()).isEqualTo(before);
        CommandResult _ = TestCommands.run("repair", "--yes", data.toString());
        assertThat(data.resolve("member/store/corrupt")).doesNotExist();
        assertThat(count()).isEqualTo(5);
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
    }

    @Test
    void soleMemberWithCompactedLogCannotDoWithoutItsStore() throws Exception {
        try (TestMember member = TestMember.start(data, SNAPSHOTS, COMPACTING)) {
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            Path oldest;
            try (Stream<Path> files = Files.list(data.resolve("member"))) {
                oldest =
                        files.filter(file -> (file + "").contains("/segment-"))
                                .sorted()
                                .findFirst()
                                .orElseThrow();
            }
            while (Files.exists(oldest)) {
                assertThat(System.nanoTime()).as("the time to compact").isLessThan(deadline);
                writeValues(member, 1, 1 << 20);
            }
        }
        String table = StoreFiles.corruptValues(data);
        CommandResult repair = TestCommands.run("repair", "--yes", data.toString());
        assertThat(repair.exit()).as(repair.out()).isEqualTo(1);
        assertThat(repair.out()).contains(table);
        assertThat(repair.err()).contains("cannot be repaired");
        assertThat(data.resolve("member/store/corrupt")).doesNotExist();

        StoreFiles.delete(data);
        CommandResult verify = TestCommands.run("verify", data.toString());
        assertThat(verify.exit()).isEqualTo(1);
        assertThat(verify.out())
                .contains("has stored the entries up to index 0", "refuse to start");
        assertThat(data.resolve("member/store")).doesNotExist();
    }

    @Test
    void memberWithPeersSetsItsCorruptStoreAsideWithoutForce() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        String slow = "--election-timeout=1000";
        try (TestMember first = TestMember.launch(data, ports, 0, slow);
                TestMember second = TestMember.launch(data, ports, 1, slow)) {
            first.awaitReady();
            second.awaitReady();
            writeValues(first, 5, 20_000);
        }
        Path member = data.resolve("m0");
        String table = StoreFiles.corruptValues(member);
        assertThat(TestCommands.run("verify", "-w", "json", member.toString()).out())
                .contains("\"damaged\":true,\"starts\":true,", table, "will serve what is intact");
        CommandResult done = TestCommands.run("repair", "--yes", member.toString());
        assertThat(done.exit()).as(done.err()).isZero();
        assertThat(member.resolve("member/store/corrupt").resolve(table)).exists();
        try (TestMember first = TestMember.launch(data, ports, 0, slow);
                TestMember _ = TestMember.launch(data, ports, 1, slow)) {
            first.awaitReady();
            assertThat(first.replica().store().keys()).isEqualTo(5);
        }
    }

    @Test
    void damagedEntryIsLeftToThePeersUnlessTheRepairIsForced() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        String[] flags = {"--election-timeout=1000"};
        try (TestMember first = TestMember.launch(data, ports, 0, flags);
                TestMember second = TestMember.launch(data, ports, 1, flags)) {
            first.awaitReady();
            second.awaitReady();
            for (int i = 1; i <= 20; i++) {
                var _ =
                        SessionCalls.kv(first.channel())
                                .put(SessionCalls.put("key-%03d".formatted(i), "some value"));
            }
        }
        String member = data.resolve("m0").toString();
        loseStore(Path.of(member));
        Path _ = corrupt(Path.of(member), "segment-", "key-011");
        Map<String, String> before = contents();

        CommandResult verify = TestCommands.run("verify", "-w", "json", member);
        assertThat(verify.exit()).isOne();
        assertThat(verify.out())
                .contains("\"damaged\":true,\"starts\":true,", "fetch it from another member");
        CommandResult unforced = TestCommands.run("repair", "--yes", member);
        assertThat(unforced.exit()).as(unforced.err()).isZero();
        assertThat(unforced.out()).contains("nothing to repair", "fetches its damaged log entries");
        assertThat(TestCommands.run("repair", "--force", member).out())
                .contains("  lost           at least entries ", "dry run");
        assertThat(contents()).isEqualTo(before);

        CommandResult forced = TestCommands.run("repair", "--yes", "--force", member);
        assertThat(forced.exit()).as(forced.err()).isZero();
        assertThat(TestCommands.run("verify", member).out()).endsWith("  sound\n");
    }

    @Test
    void verifyRefusesTheStoreOfAnotherDirectory(@TempDir Path other) throws Exception {
        run(1);
        try (TestMember member = TestMember.start(other)) {
            writeValues(member, 1, 1);
        }
        StoreFiles.delete(data);
        Files.move(other.resolve("member/store"), data.resolve("member/store"));
        CommandResult verify = TestCommands.run("verify", data.toString());
        assertThat(verify.exit()).isEqualTo(1);
        assertThat(verify.out())
                .contains(" belongs to ", "what to do: put this member's own store back");
    }

    /** The store has applied the entries that the repair cuts from the log. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairOfTheLogKeepsWhatTheStoreHas(boolean forced) throws Exception {
        run(20);
        if (forced) {
            assertThat(count("--force-new-cluster")).isEqualTo(20);
        }
        Path _ = corrupt("segment-", "key-011");
        CommandResult done = TestCommands.run("repair", "--yes", data.toString());
        assertThat(done.exit()).as(done.err()).isZero();
        assertThat(done.out()).contains("  lost           no entry");
        assertThat(TestCommands.run("verify", data.toString()).out())
                .containsPattern("  usable         up to index 2[0-9] of")
                .endsWith("  sound\n");
        assertThat(count()).isEqualTo(20);
        run(22, EXISTING);
        assertThat(count()).isEqualTo(22);
    }

    @Test
    void runningServerAndNonDataDirectoryAreUsageErrors() throws Exception {
        try (TestMember member = TestMember.start(data)) {
            CommandResult result = TestCommands.run("verify", data.toString());
            assertThat(result.exit()).isEqualTo(2);
            assertThat(result.out()).isEmpty();
            assertThat(result.err())
                    .startsWith(
                            "jangada: " + data.resolve("member").toRealPath() + " is in use by ")
                    .endsWith("; stop it first" + System.lineSeparator())
                    .hasLineCount(1);
            assertThat(TestCommands.run("repair", "--yes", data.toString()).exit()).isEqualTo(2);
            assertThat(member.body("/health")).contains("true");
        }
        CommandResult none =
                TestCommands.run("verify", data.resolve("none").toString(), data.toString());
        assertThat(none.exit()).isEqualTo(2);
        assertThat(none.err()).contains("none is not a data directory");
        assertThat(none.out()).contains("  sound");
        assertThat(TestCommands.run("verify").exit()).isEqualTo(2);
        assertThat(TestCommands.run("repair").exit()).isEqualTo(2);
        assertThat(TestCommands.run("verify", "-w", "xml", data.toString()).err())
                .isEqualTo("jangada: -w xml is not one of simple, json" + System.lineSeparator());
    }

    @Test
    void reportsAndRepairsCorruptionInSingleMemberCluster() throws Exception {
        run(20);
        loseStore(data);
        Path file = corrupt("segment-", "key-011");
        CommandResult result = TestCommands.run("verify", data.toString());
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.out())
                .containsPattern(
                        "  DAMAGED        %s at offset [0-9]+: record [0-9]+, COMMAND with index [0-9]+ and term [0-9]+: corrupt or missing, although it had been fsynced\n"
                                .formatted(file.getFileName()))
                .contains("at the next start: the server will refuse to start\n")
                .contains("what to do: run \"jangada repair " + data + "\", which shows")
                .endsWith("  damaged" + System.lineSeparator());
        assertThat(TestCommands.run("verify", "-w", "json", data.toString()).out())
                .contains("\"damaged\":true,\"starts\":false,")
                .contains("\"effect\":\"REFUSED\",\"then\":\"the server will refuse to start\"");

        Map<String, String> before = contents();
        CommandResult dryRun = TestCommands.run("repair", data.toString());
        assertThat(dryRun.exit()).isEqualTo(1);
        assertThat(dryRun.out())
                .containsPattern("  kept           all entries up to index [0-9]+\n")
                .containsPattern("  lost           at least entries [0-9]+ to [0-9]+")
                .endsWith(
                        "dry run: nothing was changed; run again with --yes to repair"
                                + System.lineSeparator());
        assertThat(contents()).isEqualTo(before);

        CommandResult done = TestCommands.run("repair", "--yes", data.toString());
        assertThat(done.err()).isEmpty();
        assertThat(done.exit()).isZero();
        assertThat(done.out()).contains("REPAIRED; THE ENTRIES LISTED ABOVE ARE LOST. ");
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
        assertThat(count()).isEqualTo(10);
        CommandResult again = TestCommands.run("repair", "--yes", data.toString());
        assertThat(again.exit()).isZero();
        assertThat(again.out()).contains("nothing to repair");
        try (Stream<Path> kept = Files.list(data.resolve("member"))) {
            assertThat(kept.map(one -> one.getFileName() + ""))
                    .anyMatch(one -> one.matches("cut-1-.*-" + file.getFileName()));
        }
    }

    /** The repair discards the forced configuration entry, and the member stays the only voter. */
    @Test
    void forcedMemberStaysAloneAfterRepair() throws Exception {
        run(20);
        assertThat(count("--force-new-cluster")).isEqualTo(20);
        assertThat(count()).isEqualTo(20);
        loseStore(data);
        Path _ = corrupt("segment-", "key-011");
        CommandResult done = TestCommands.run("repair", "--yes", data.toString());
        assertThat(done.exit()).as(done.err()).isZero();
        assertThat(done.out()).doesNotContain("--force-new-cluster");
        assertThat(count()).isEqualTo(10);
    }

    @Test
    void repairsMemberWithPeersOnlyWithForce() throws Exception {
        TestMember.startWithoutQuorum(data).close();
        for (long at : new long[] {100, 4196}) {
            flip(data.resolve("member").resolve("vote"), at);
        }
        CommandResult verify = TestCommands.run("verify", data.toString());
        assertThat(verify.exit()).isEqualTo(1);
        assertThat(verify.out())
                .contains(
                        "what to do: run \"jangada member remove\", then add the member again",
                        "Recover from a lost quorum");
        CommandResult result = TestCommands.run("repair", "--yes", data.toString());
        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.err())
                .startsWith(
                        "jangada: "
                                + data
                                + " belongs to a cluster with other members: remove this member")
                .hasLineCount(1);
        CommandResult vote = TestCommands.run("repair", "--yes", "--force", data.toString());
        assertThat(vote.exit()).isEqualTo(1);
        assertThat(vote.err()).contains(" cannot be repaired: the vote is lost").hasLineCount(1);
        for (long at : new long[] {100, 4196}) {
            flip(data.resolve("member").resolve("vote"), at);
        }
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
        deleteSegments();
        assertThat(TestCommands.run("repair", "--yes", data.toString()).exit()).isEqualTo(2);
        assertThat(TestCommands.run("repair", "--yes", "--force", data.toString()).exit()).isZero();
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
    }

    private void deleteSegments() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("member"))) {
            for (Path file : files.toList()) {
                if ((file.getFileName() + "").startsWith("segment-")) {
                    Files.delete(file);
                }
            }
        }
    }

    @Test
    void cannotRepairWithoutIdentityStoreAndLog() throws Exception {
        run(1);
        loseStore(data);
        deleteSegments();
        for (long at : new long[] {100, 4196}) {
            flip(data.resolve("member").resolve("identity"), at);
        }

        CommandResult result = TestCommands.run("repair", "--yes", "--force", data.toString());

        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err())
                .isEqualTo(
                        "jangada: "
                                + data
                                + " cannot be repaired: identity at offsets 0 and 4096: both copies"
                                + " are corrupt"
                                + System.lineSeparator());
    }

    @Test
    void verifyChecksTheClusterFile() throws Exception {
        run(1);
        flip(data.resolve("member/cluster"), 40);
        assertThat(TestCommands.run("verify", data.toString()).out())
                .contains("member/cluster: the file is damaged", "rewritten from the intact one");
        Files.delete(data.resolve("member/cluster"));
        Files.writeString(data.resolve("member/cluster.copy"), "jangada cluster 9\n");
        assertThat(TestCommands.run("verify", data.toString()).out())
                .contains("cluster.copy has an unsupported format version");
        Files.delete(data.resolve("member/cluster.copy"));
        CommandResult none = TestCommands.run("verify", data.toString());
        assertThat(none.exit()).isZero();
        assertThat(none.out()).contains("  note           cluster: the file is missing");
    }

    @Test
    void unfinishedRestoreHasItsOwnAdvice() throws Exception {
        run(1);
        Path restoring = Files.createFile(data.resolve("restoring"));
        CommandResult result = TestCommands.run("verify", data.toString());
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.out())
                .contains("DAMAGED        restoring: a restore into the directory was not finished")
                .contains("what to do: delete " + data + " and restore again\n");
        CommandResult repair = TestCommands.run("repair", "--yes", data.toString());
        assertThat(repair.exit()).isEqualTo(1);
        assertThat(repair.err()).contains(" cannot be repaired until ").hasLineCount(1);
        Files.delete(restoring);

        assertThat(count()).isEqualTo(1);
        assertThat(TestCommands.run("verify", data.toString()).exit()).isZero();
    }
}
