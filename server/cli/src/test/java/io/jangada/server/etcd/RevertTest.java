package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;

import io.jangada.cli.CommandRunner;
import io.jangada.cli.TestCommands;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.RealEtcd;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** {@code jangada revert} against a member and against etcd. */
@Tag("long")
final class RevertTest {
    /** The command prints this between computing the difference and writing it. */
    private static final String WRITING = "Writing.";

    @Nested
    final class OnJangada extends Cases {
        @Override
        Server start(Path folder) throws Exception {
            TestMember member = TestMember.start(folder, "--bcrypt-cost=4");
            return new Server("127.0.0.1:" + member.address().getPort(), member);
        }

        @Test
        void goesBackToATimeWithoutABackup() {
            Cases cases = this;
            long good = cases.put("p/a", "good");
            AtomicReference<String> flag = new AtomicReference<>();
            Await.until(() -> {
                flag.set("--to-time " + Instant.now());
                return cases.revert(flag.get()).out().contains("to revision " + good + ":");
            });
            Instant seen = Instant.now();
            Await.until(() -> Instant.now().getEpochSecond() > seen.getEpochSecond());
            cases.put("p/a", "bad");

            assertThat(cases.revert(flag.get()).out())
                    .contains(" --to-revision " + good + " --yes");
            assertThat(cases.revert("--to-time 2020-01-31T12:00:00Z --to-revision " + good).out())
                    .contains("1 to update");
            assertThat(cases.revert("--yes " + flag.get()).exit()).isZero();
            assertThat(cases.keys()).containsExactly(entry("p/a", "good"));
        }
    }

    @Nested
    final class OnEtcd extends Cases {
        @Override
        Server start(Path folder) throws Exception {
            RealEtcd etcd = RealEtcd.start(folder);
            return new Server(etcd.endpoint(), etcd);
        }
    }

    record Server(String endpoint, AutoCloseable process) {}

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    @SuppressWarnings("NullAway.Init")
    abstract static class Cases {
        private final Map<String, String> environment = new HashMap<>();
        private @Nullable Server server;
        private Client client;

        abstract Server start(Path folder) throws Exception;

        @BeforeAll
        void startServer(@TempDir Path folder) throws Exception {
            server = start(folder);
            client = connect().build();
        }

        private Client.Builder connect() {
            return Client.builder().endpoints(List.of(endpoint())).timeout(Duration.ofMinutes(1));
        }

        private String endpoint() {
            return Objects.requireNonNull(server).endpoint();
        }

        @AfterAll
        void stopServer() throws Exception {
            if (server != null) {
                client.close();
                server.process().close();
            }
        }

        @BeforeEach
        void deleteAllKeys() {
            environment.clear();
            client.delete(Operation.Delete.of(Range.from("")));
        }

        @Test
        void previewsAndThenWritesOneRevisionThatWatchersSee() throws InterruptedException {
            put("p/deleted", "1");
            put("p/same", "2");
            long good = put("p/updated", "3");
            client.delete("p/deleted");
            put("p/updated", "bad");
            put("p/new", "bad");
            long base = put("p0", "outside");

            CommandResult preview = revert("--to-revision " + good);
            assertThat(preview.exit()).isZero();
            assertThat(preview.out())
                    .isEqualTo(
                            """
                            Difference of the prefix "p/" from revision %d to revision %d:
                            create "p/deleted": "1"
                            delete "p/new": "bad"
                            update "p/updated": "bad" -> "3"
                            1 to create, 1 to update, 1 to delete, 0 skipped, 1 unchanged.
                            This is one transaction.
                            Nothing was changed. To apply exactly this difference, add: --base-revision %1$d --yes
                            """,
                            base, good);
            assertThat(revision()).isEqualTo(base);

            try (Watcher watcher = client.watch(Watch.of(Range.from("")))) {
                assertThat(revert("--yes --to-revision " + good).exit()).isZero();
                assertThat(watcher.next().events())
                        .hasSize(3)
                        .allMatch(event -> event.kv().modRevision() == base + 1);
            }
            assertThat(keys()).isEqualTo(keysAt(good));
            assertThat(client.get("p0")).isPresent();
            assertThat(revert("--yes --to-revision " + good).out()).contains("nothing to write");
            assertThat(revision()).isEqualTo(base + 1);
        }

        @Test
        void bringsBackOnlyTheDeletedKeysOfSeveralPatterns() {
            List<String> lost =
                    List.of("p/example.io/crs/shop/c", "p/namespaces/shop", "p/pods/shop/a");
            List<String> others =
                    List.of("p/namespaces/shop2", "p/pods/shop2/a", "p/pods/web/shop");
            lost.forEach(key -> put(key, "good"));
            others.forEach(key -> put(key, "good"));
            long good = put("p/pods/shop/updated", "good");
            lost.forEach(client::delete);
            others.forEach(client::delete);
            put("p/pods/shop/updated", "later");
            put("p/pods/shop/created", "later");

            CommandResult result =
                    revert(
                            "--yes --only-deleted --prefix p/none --pattern p/*/shop/ --pattern"
                                    + " p/*/*/shop/ --pattern p/namespaces/shop --to-revision "
                                    + good);

            assertThat(result.out())
                    .contains("3 to create, 0 to update, 0 to delete, 0 skipped, 2 unchanged.");
            assertThat(keys())
                    .hasSize(5)
                    .containsKeys(lost.toArray(String[]::new))
                    .contains(
                            entry("p/pods/shop/updated", "later"),
                            entry("p/pods/shop/created", "later"));
        }

        @Test
        void revertsSeveralPrefixesAndGuardsEach() {
            List.of("p/a/1", "p/b/1", "p/c/1").forEach(key -> put(key, "good"));
            long good = put("p/c/passing", "good");
            long base = client.delete(Operation.Delete.of(Range.prefix("p/"))).header().revision();
            put("p/c/passing", "later");
            client.delete("p/c/passing");

            CommandResult result =
                    revert(
                            "--yes --prefix p/c/ --prefix p/a/ --prefix p/a/1 --prefix p/b/none"
                                    + " --to-revision "
                                    + good
                                    + " --base-revision "
                                    + base);

            assertThat(result.out()).contains("skip   \"p/c/passing\"", "2 reverted");
            assertThat(keys()).containsOnlyKeys("p/a/1", "p/c/1");
        }

        @Test
        void explainsATimeThatTheServerDoesNotKnow() {
            assertFails("--to-time 2020-01-31T12:00:00Z", "knows no revision at that time");
            assertFails("--to-time yesterday", "a time with a zone");
        }

        @Test
        void keepsWhatChangedAfterThePreview() {
            long good = breakKeys();
            String pinned = " --base-revision " + revision();
            changeKeys();
            assertChangesKept(revert("--yes --to-revision " + good + pinned));
        }

        @Test
        void keepsWhatChangedAfterTheDifferenceWasComputed() {
            long good = breakKeys();
            assertChangesKept(revert("--yes --to-revision " + good, WRITING, this::changeKeys));
        }

        private long breakKeys() {
            List.of("created", "deleted", "passing", "quiet", "rewritten", "updated")
                    .forEach(name -> put("p/" + name, "good"));
            long good = revision();
            List.of("deleted", "quiet", "rewritten", "updated", "extra")
                    .forEach(name -> put("p/" + name, "bad"));
            client.delete("p/created");
            client.delete("p/passing");
            return good;
        }

        private void changeKeys() {
            put("p/created", "later");
            client.delete("p/deleted");
            put("p/passing", "later");
            client.delete("p/passing");
            put("p/rewritten", "bad");
            put("p/updated", "later");
            put("p/extra", "later");
            put("p/unreviewed", "later");
            put("outside", "later");
        }

        private void assertChangesKept(CommandResult result) {
            assertThat(keys())
                    .containsExactly(
                            entry("p/created", "later"),
                            entry("p/extra", "later"),
                            entry("p/quiet", "good"),
                            entry("p/rewritten", "bad"),
                            entry("p/unreviewed", "later"),
                            entry("p/updated", "later"));
            assertThat(result.exit()).as(result.err()).isEqualTo(2);
            assertThat(result.out())
                    .contains("skip   \"p/passing\": it has changed", "6 skipped.")
                    .doesNotContain("unreviewed");
        }

        @Test
        void skipsKeysWhoseLeaseIsGoneUnlessToldToDetachThem() {
            long live = client.grantLease(3600).id();
            long gone = client.grantLease(3600).id();
            client.put(Operation.Put.of("p/live", "1").lease(live));
            client.put(Operation.Put.of("p/gone", "2").lease(gone));
            client.put(Operation.Put.of("p/renewed", "3").lease(gone));
            String flags = "--to-revision " + revision();
            client.delete("p/live");
            client.revokeLease(gone);
            client.put(Operation.Put.of("p/renewed", "3").lease(live));

            assertThat(revert(flags).out())
                    .contains("skip   \"p/gone\": its lease %016x is gone".formatted(gone));
            assertThat(revert(flags + " --yes").exit()).isEqualTo(2);
            assertThat(keys()).containsOnlyKeys("p/live", "p/renewed");

            assertThat(revert(flags + " --yes --detach-leases").exit()).isZero();
            assertThat(client.get("p/gone").map(KeyValue::lease)).contains(0L);
            assertThat(client.get("p/live").map(KeyValue::lease)).contains(live);
            assertThat(client.get("p/renewed").map(KeyValue::lease)).contains(live);
        }

        @Test
        void skipsKeyWhoseLeaseEndsBeforeTheWrite() {
            long lease = client.grantLease(3600).id();
            client.put(Operation.Put.of("p/leased", "1").lease(lease));
            long good = put("p/plain", "2");
            client.delete(Operation.Delete.of(Range.prefix("p/")));

            CommandResult result =
                    revert("--yes --to-revision " + good, WRITING, () -> client.revokeLease(lease));
            assertThat(result.exit()).as(result.err()).isEqualTo(2);
            assertThat(result.out()).contains("skip   \"p/leased\": its lease");
            assertThat(keys()).containsOnlyKeys("p/plain");
        }

        @Test
        void resumesAnInterruptedRevertOfRandomKeys() {
            Random random = new Random(1);
            scramble(random);
            long good = revision();
            scramble(random);
            long base = revision();
            put("p/", "later"); // the first key, so that its line follows the first transaction
            String flags = "--yes --to-revision %d --base-revision %d".formatted(good, base);

            CommandResult first = revert(flags, "skip ", () -> Thread.currentThread().interrupt());
            assertThat(first.exit()).isEqualTo(130);
            assertThat(first.out()).containsPattern("This needs \\d+ transactions");
            assertThat(first.err()).contains("stopped with 127 of", "--base-revision " + base);

            assertThat(revert(flags).out()).contains("127 already reverted, 1 skipped");
            Map<String, String> expected = keysAt(good);
            expected.put("p/", "later");
            assertThat(keys()).isEqualTo(expected);
        }

        /** Writes binary keys, whose order differs between signed and unsigned bytes. */
        private void scramble(Random random) {
            put("p/", "" + random.nextLong());
            for (int high = 0; high < 256; high += 16) {
                List<Operation> writes = new ArrayList<>();
                for (int low = 0; low < 256; low += 2) {
                    ByteString key =
                            ByteString.copyFrom("p/" + (char) high + (char) low, ISO_8859_1);
                    writes.add(
                            random.nextInt(3) == 0
                                    ? Operation.Delete.of(Range.key(key))
                                    : Operation.Put.of(
                                            key, ByteString.copyFromUtf8("" + random.nextInt(2))));
                }
                client.txn(new Operation.Txn(List.of(), writes, List.of()));
            }
        }

        @Test
        void staysWithinTheLimitsOfATransactionAndNamesTheFlagThatExceedsOne() {
            for (int i = 0; i < 3; i++) {
                put("p/large" + i, "x".repeat(600_000));
            }
            for (int i = 0; i < 130; i++) {
                put("p/small" + i, "x");
            }
            long good = revision();
            long base = client.delete(Operation.Delete.of(Range.prefix("p/"))).header().revision();
            String flags = "--yes --to-revision " + good;

            assertFails(flags + " --max-txn-bytes 9000000", "set --max-txn-bytes below");
            assertThat(revert(flags).out()).contains("This needs 4 transactions");
            assertThat(revision()).isEqualTo(base + 4);
            assertThat(keys().equals(keysAt(good))).isTrue();
            assertFails("--yes --max-txn-ops 129 --to-revision " + base, "set --max-txn-ops to");
        }

        @Test
        void skipsAKeyThatFitsNoTransaction() {
            put("p/" + "k".repeat(2000), "x".repeat(1536 * 1024 - 3000));
            long good = put("p/small", "x");
            client.delete(Operation.Delete.of(Range.prefix("p/")));

            CommandResult result = revert("--yes --to-revision " + good);
            assertThat(result.exit()).as(result.err()).isEqualTo(2);
            assertThat(result.out()).contains("it exceeds the server's --max-request-bytes");
            assertThat(keys().keySet()).containsExactly("p/small");
        }

        @Test
        void printsSafeTextAndJson() {
            long good = put("p/\033[2J", "a".repeat(100) + "good\n" + "z".repeat(100));
            put("p/\033[2J", "a".repeat(100) + "\u009b" + "z".repeat(100));
            assertThat(revert("--to-revision " + good).out())
                    .contains("update \"p/\\x1b[2J\": ...\"aaaaaaaaaaaaaaaa\\u009bzzz")
                    .contains("agood\\nzzz", "zzz\"... (205 bytes)")
                    .matches("[ -~\n]*");

            long before = put("p/j", "1");
            long base = put("p/j", "2");
            assertThat(revert("-w json --yes --to-revision " + before).out())
                    .isEqualTo(
                            """
                            {"type":"start","base_revision":%d,"to_revision":%d}
                            {"type":"update","key":"cC9q","value":"MQ==","prev_value":"Mg=="}
                            {"type":"plan","create":0,"update":1,"delete":0,"skipped":0,"unchanged":1,"transactions":1}
                            {"type":"result","reverted":1,"already_reverted":0,"skipped":0,"transactions":1,"revision":%d}
                            """,
                            base, before, base + 1);
        }

        @Test
        void explainsRevisionsThatCannotBeRead() {
            for (int i = 0; i < 20; i++) {
                put("p/beyond the first page " + i, "x");
            }
            long old = put("p/a", "1");
            long good = put("p/a", "2");
            long now = put("p/a", "3");
            client.compact(good, true);

            assertFails("--to-revision " + old, "has been compacted; read it from a backup");
            assertFails("--to-revision " + (now + 1), "future; the cluster is at revision " + now);
            assertFails("--to-revision 1 --base-revision " + old, "preview the difference again");
            assertFails(
                    "--to-revision %d --base-revision %d".formatted(now, good),
                    "is after --base-revision");
            assertThat(revert("--prefix typo/ --to-revision " + good).out())
                    .contains("There is no such key at either revision.");

            CommandResult during =
                    revert(
                            "--yes --to-revision " + good,
                            "Difference of",
                            () -> client.compact(now, true));
            assertThat(during.exit()).isEqualTo(1);
            assertThat(during.err()).contains("--to-revision " + good + " has been compacted");
            assertThat(revision()).isEqualTo(now);
        }

        @Test
        void explainsAMissingPermission() {
            long good = put("p/a", "good");
            put("p/a", "bad");
            client.users().add("root", "secret");
            client.users().grantRole("root", "root");
            client.users().add("reader", "secret");
            client.users().addRole("readers");
            client.users()
                    .grant("readers", new Permission(Range.prefix("p/"), Permission.Type.READ));
            client.users().grantRole("reader", "readers");
            client.users().enable();
            try (Client root = connect().user("root", "secret").build()) {
                try {
                    String flags = " --user reader:secret --to-revision " + good;
                    assertThat(revert(flags.strip()).exit()).isZero();
                    assertFails("--prefix p" + flags, "permission denied; revert must read");
                    assertFails("--yes" + flags, "permission denied; revert must read");
                    assertThat(revert("--yes" + flags + " --user root:secret").exit()).isZero();
                } finally {
                    root.users().disable();
                }
            }
            assertThat(keys()).containsExactly(entry("p/a", "good"));
        }

        @Test
        void warnsOfABackupOfAnotherCluster(@TempDir Path folder) throws Exception {
            put("p/a", "here");
            Path backup = folder.resolve("backup.db");
            try (TestMember other =
                    TestMember.start(folder.resolve("other"), "--initial-cluster-token=other")) {
                CommandResult saving =
                        TestCommands.run(
                                "--endpoints=" + "127.0.0.1:" + other.address().getPort(),
                                "--dial-timeout=1m",
                                "snapshot",
                                "save",
                                "--backup-format=jangada",
                                backup.toString());
                assertThat(saving.exit()).as(saving.err()).isZero();
            }

            assertThat(revert("--from " + backup).err())
                    .contains("the backup is of cluster", "after a restore");
        }

        @Test
        void changesNothingUnlessTheBackupIsIntact(@TempDir Path folder) throws IOException {
            put("p/a", "good");
            long saved = put("p/z", "good");
            Path backups = Files.createDirectory(folder.resolve("backups"));
            Path backup = backups.resolve("backup.db");
            CommandResult saving =
                    TestCommands.run(
                            "--endpoints=" + endpoint(),
                            "--dial-timeout=1m",
                            "snapshot",
                            "save",
                            backup.toString());
            assertThat(saving.exit()).as(saving.err()).isZero();
            long base = put("p/a", "bad");
            byte[] whole = Files.readAllBytes(backup);
            byte[] flipped = whole.clone();
            flipped[whole.length / 2] ^= 1;
            for (byte[] broken : List.of(new byte[0], Arrays.copyOf(whole, 24), flipped)) {
                Files.write(backup, broken);
                assertFails("--yes --max-txn-ops 1 --from " + backup, "nothing was changed");
                assertThat(revision()).isEqualTo(base);
            }

            Files.write(backup, whole);
            assertThat(revert("--from " + backup).out())
                    .contains(base + " --to-revision " + saved + " --yes");
            environment.put("TMPDIR", backups.toString());
            assertThat(revert("--yes --from " + backup).exit()).isZero();
            assertThat(keys()).containsExactly(entry("p/a", "good"), entry("p/z", "good"));
            assertThat(backups.toFile().list()).containsExactly("backup.db");
        }

        private long put(String key, String value) {
            return client.put(key, value).header().revision();
        }

        private long revision() {
            return client.get(Operation.Get.of(Range.key("none"))).header().revision();
        }

        private Map<String, String> keys() {
            return keysAt(0);
        }

        private Map<String, String> keysAt(long revision) {
            Map<String, String> keys = new TreeMap<>();
            client.get(Operation.Get.of(Range.prefix("p/")).atRevision(revision))
                    .kvs()
                    .forEach(pair -> keys.put(pair.key().toString(ISO_8859_1), pair.text()));
            return keys;
        }

        private void assertFails(String flags, String message) {
            CommandResult result = revert(flags);
            assertThat(result.err()).contains(message);
            assertThat(result.exit()).isEqualTo(1);
        }

        private CommandResult revert(String flags) {
            return revert(flags, "", () -> {});
        }

        /** Runs {@code action} on the command's thread, as soon as it has printed {@code cue}. */
        private CommandResult revert(String flags, String cue, Runnable action) {
            ByteArrayOutputStream out =
                    new ByteArrayOutputStream() {
                        private boolean hasRun;

                        @Override
                        public void flush() {
                            if (!hasRun && toString(ISO_8859_1).contains(cue)) {
                                hasRun = true;
                                action.run();
                            }
                        }
                    };
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            String line =
                    "revert --dial-timeout=1m --command-timeout=1m --endpoints=%s %s"
                            .formatted(
                                    endpoint(),
                                    flags.contains("--prefix") ? flags : "--prefix p/ " + flags);
            int exit =
                    CommandRunner.run(
                            List.of(line.split(" ")),
                            environment,
                            new CommandConsole(InputStream.nullInputStream(), out, err));
            return new CommandResult(exit, out.toString(ISO_8859_1), err.toString(ISO_8859_1));
        }
    }
}
