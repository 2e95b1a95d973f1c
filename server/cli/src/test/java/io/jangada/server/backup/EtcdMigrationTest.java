package io.jangada.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.cli.TestCommands;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.kv.History;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.RealEtcd;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves the data of a real etcd into a member, and compares what the two serve. */
@Tag("long")
final class EtcdMigrationTest {
    private static final Path SAMPLE = Path.of("../backup/src/test/resources/etcd/etcd-3.6.14.db");
    private static final Range ALL = Range.prefix("");
    private static final String COMPACTED =
            "etcdserver: mvcc: required revision has been compacted";

    @TempDir private Path folder;

    private Path restored() {
        return folder.resolve("restored");
    }

    private CommandResult restore(Path file, String... flags) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "snapshot",
                                "restore",
                                file.toString(),
                                "--data-dir=" + restored()));
        arguments.addAll(List.of(flags));
        return TestCommands.run(arguments.toArray(String[]::new));
    }

    private static Client.Builder client(RealEtcd etcd) {
        return Client.builder().endpoints(List.of(etcd.endpoint())).timeout(Duration.ofMinutes(1));
    }

    private static String run(String... command) throws Exception {
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", List.of(command), out).isZero();
        return out;
    }

    /** Runs etcdctl with arguments that contain no spaces. */
    private static String etcdctl(String endpoint, String arguments) throws Exception {
        String line = "etcdctl --dial-timeout=1m --command-timeout=1m --endpoints=" + endpoint;
        return run((line + " " + arguments).split(" "));
    }

    private Path save(RealEtcd etcd, String flags) throws Exception {
        Path file = folder.resolve("snapshot.db");
        etcdctl(etcd.endpoint(), flags + "snapshot save " + file);
        return file;
    }

    /** Writes transactions whose changes are not in key order, and returns the last revision. */
    private static long writeRandomly(Client client, Random random, long lease) {
        List<Integer> keys = new ArrayList<>(IntStream.range(10, 40).boxed().toList());
        for (int round = 0; round < 40; round++) {
            Collections.shuffle(keys, random);
            List<Operation> changes = new ArrayList<>();
            for (int key : keys.subList(0, 1 + random.nextInt(6))) {
                Operation.Put put =
                        Operation.Put.of("k" + key, "v".repeat(random.nextInt(3) * 3_000));
                changes.add(
                        switch (random.nextInt(4)) {
                            case 0 -> Operation.Delete.of(Range.key("k" + key));
                            case 1 -> put.lease(lease);
                            default -> put;
                        });
            }
            var _ = client.txn(Operation.Txn.when().then(changes.toArray(Operation[]::new)));
        }
        var _ = client.delete(Operation.Delete.of(Range.prefix("k1")));
        return client.txn(
                        Operation.Txn.when()
                                .then(Operation.Put.of("z", "1"), Operation.Put.of("a", "2")))
                .header()
                .revision();
    }

    private static List<Watch.Event> events(Client client, long from, long until)
            throws InterruptedException {
        List<Watch.Event> events = new ArrayList<>();
        try (Watcher watcher = client.watch(Watch.of(ALL).from(from).withPrevious())) {
            while (events.isEmpty() || events.getLast().kv().modRevision() < until) {
                events.addAll(watcher.next().events());
            }
        }
        return events;
    }

    private static List<List<KeyValue>> ranges(Client client, long from, long until) {
        List<List<KeyValue>> ranges = new ArrayList<>();
        for (long revision = from; revision <= until; revision++) {
            ranges.add(client.get(Operation.Get.of(ALL).atRevision(revision)).kvs());
        }
        return ranges;
    }

    @Test
    void servesTheSameHistoryAndEventsAsEtcd() throws Exception {
        Random random = new Random(1);
        long compacted;
        long last;
        long lease;
        List<Watch.Event> events;
        List<List<KeyValue>> ranges;
        Path file;
        try (RealEtcd etcd = RealEtcd.start(folder);
                Client client = client(etcd).build()) {
            lease =
                    Long.parseLong(
                            etcdctl(etcd.endpoint(), "lease grant 9000").split(" ", -1)[1], 16);
            String revoked = etcdctl(etcd.endpoint(), "lease grant 9000").split(" ", -1)[1];
            compacted = writeRandomly(client, random, lease);
            writeRandomly(client, random, Long.parseLong(revoked, 16));
            etcdctl(etcd.endpoint(), "lease revoke " + revoked);
            client.put("large", "x".repeat(1_200_000));
            client.delete("large");
            last = writeRandomly(client, random, lease);
            client.compact(compacted, true);
            events = events(client, compacted, last);
            ranges = ranges(client, compacted, last);
            file = save(etcd, "");
        }

        for (String format : List.of("simple", "json", "fields", "table")) {
            assertThat(TestCommands.run("snapshot", "status", file.toString(), "-w", format))
                    .isEqualTo(
                            new CommandResult(
                                    0,
                                    run("etcdctl", "snapshot", "status", "" + file, "-w", format),
                                    ""));
        }
        CommandResult result = restore(file);
        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .startsWith(
                        "Restored %d keys at revision %d to "
                                .formatted(ranges.getLast().size(), last))
                .contains("History: from revision " + compacted + "; leases: 1; users: 0;");
        // With this flag the version would stay at 4, had the restore not started it at 5.
        try (TestMember member = TestMember.start(restored(), "--max-cluster-version=4");
                Client client = member.client().build()) {
            assertThat(member.replica().clusterVersion()).isEqualTo(5);
            assertThat(events(client, compacted, last)).isEqualTo(events);
            assertThat(ranges(client, compacted, last)).isEqualTo(ranges);
            assertThatThrownBy(() -> ranges(client, compacted - 1, compacted))
                    .hasMessageContaining(COMPACTED);
            assertThat(client.put("next", "").header().revision())
                    .isGreaterThan(last + 1_000_000_000);
            assertThat(member.replica().store().histories().all())
                    .extracting(History::cause)
                    .containsExactly(History.Cause.IMPORTED);

            assertThat(ranges.getLast()).anyMatch(kv -> kv.lease() == lease);
            etcdctl(
                    "127.0.0.1:" + member.address().getPort(),
                    "lease revoke " + Long.toHexString(lease));
            client.delete("next");
            assertThat(client.get(Operation.Get.of(ALL)).kvs())
                    .isEqualTo(
                            ranges.getLast().stream().filter(kv -> kv.lease() != lease).toList());
        }
    }

    @Test
    void keepsUsersPasswordsAndRoles() throws Exception {
        List<String> questions =
                List.of("user list", "role list", "user get app", "user get cert", "role get r");
        List<String> answers = new ArrayList<>();
        String root = "--user=root:first ";
        try (RealEtcd etcd = RealEtcd.start(folder)) {
            for (String command :
                    List.of(
                            "user add root:first",
                            "user add app:second",
                            "user add cert --no-password",
                            "role add r",
                            "role grant-permission r read --prefix in/",
                            "role grant-permission r readwrite own",
                            "user grant-role app r",
                            "put in/a 1",
                            "auth enable")) {
                etcdctl(etcd.endpoint(), command);
            }
            for (String question : questions) {
                answers.add(etcdctl(etcd.endpoint(), root + question));
            }
            assertThat(restore(save(etcd, root)).out())
                    .contains("users: 3; roles: 2; authentication: enabled");
        }
        try (TestMember member = TestMember.start(restored());
                Client app = member.client().user("app", "second").build();
                Client wrong = member.client().user("app", "first").build();
                Client anonymous = member.client().build()) {
            String endpoint = "127.0.0.1:" + member.address().getPort();
            for (int i = 0; i < questions.size(); i++) {
                assertThat(etcdctl(endpoint, root + questions.get(i))).isEqualTo(answers.get(i));
            }
            assertThat(app.get("in/a")).isPresent();
            app.put("own", "1");
            assertThatThrownBy(() -> app.put("in/a", "2"))
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> wrong.get("in/a"))
                    .hasMessageContaining("authentication failed");
            assertThatThrownBy(() -> anonymous.get("in/a")).isInstanceOf(CallException.class);
        }
    }

    @Test
    void reportsAlarmsOfEtcd() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(folder)) {
            for (AlarmType alarm : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
                var _ =
                        MaintenanceGrpc.newBlockingStub(etcd.channel())
                                .alarm(
                                        AlarmRequest.newBuilder()
                                                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                                                .setMemberID(alarm == AlarmType.CORRUPT ? 0 : 1)
                                                .setAlarm(alarm)
                                                .build());
            }
            CommandResult result = restore(save(etcd, ""));
            assertThat(result.out()).startsWith("Restored 0 keys at revision 1 ");
            assertThat(result.err())
                    .contains("warning: etcd had raised the CORRUPT alarm")
                    .contains("warning: etcd had raised the NOSPACE alarm");
        }
        try (TestMember member = TestMember.start(restored());
                Client client = member.client().build()) {
            assertThat(client.put("k", "v").header().revision()).isGreaterThan(1);
        }
    }

    @Test
    void serverRefusesDataDirectoryOfEtcdAndItsCommandMigratesIt() throws Exception {
        Path home = Files.createDirectory(folder.resolve("it's here"));
        try (RealEtcd etcd = RealEtcd.start(home);
                Client client = client(etcd).build()) {
            client.put("k", "v");
            etcd.stop();
        }
        Path data = home.resolve("data");
        Map<Path, String> before = contents(data);
        String message =
                catchThrowableOfType(
                                StartupException.class,
                                () ->
                                        ConfigLoader.load(
                                                Flags.read(
                                                        List.of("--data-dir=" + data), Map.of())))
                        .userMessage();

        assertThat(restore(data.resolve("member/snap/db")).err())
                .contains("snapshot missing hash but --skip-hash-check=false");
        String command = message.split("`", -1)[1];
        String words = run("sh", "-c", "jangada() { printf '%s\\n' \"$@\"; }; " + command);
        CommandResult result = TestCommands.run(words.split("\n"));
        assertThat(result.exit()).as("%s", result).isZero();
        assertThat(result.err()).contains("warning: the file has no hash");
        assertThat(contents(data)).isEqualTo(before);
        try (TestMember member = TestMember.start(home.resolve("data.jangada"));
                Client client = member.client().build()) {
            assertThat(client.get("k").orElseThrow().modRevision()).isEqualTo(2);
        }
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                contents.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return contents;
    }

    /** The JSON file holds what etcd 3.6.14 served from the snapshot. */
    @Test
    void servesWhatEtcd36Served() throws Exception {
        JsonObject served = served();
        assertThat(restore(SAMPLE, "--keep-revisions").exit()).isZero();
        try (TestMember member = TestMember.start(restored())) {
            var _ = login(member, "app");
            Channel root = login(member, "root");
            JsonObject revisions = served.getAsJsonObject("kvsAtRevision");
            assertThat(revisions.size()).isGreaterThan(1);
            for (String revision : revisions.keySet()) {
                RangeResponse response = range(root, Long.parseLong(revision));
                assertThat(response.getKvsList()).isEqualTo(expected(revision).getKvsList());
                assertThat(response.getHeader().getRevision())
                        .isEqualTo(served.get("revision").getAsLong());
            }
            long compacted = served.get("compactRevision").getAsLong();
            TestMember.assertRejected(
                    () -> range(root, compacted - 1), Status.Code.OUT_OF_RANGE, COMPACTED);
            for (Map.Entry<String, JsonElement> lease :
                    served.getAsJsonObject("leases").entrySet()) {
                LeaseTimeToLiveResponse found =
                        LeaseGrpc.newBlockingStub(root)
                                .leaseTimeToLive(
                                        LeaseTimeToLiveRequest.newBuilder()
                                                .setID(Long.parseLong(lease.getKey()))
                                                .build());
                assertThat(found.getGrantedTTL()).isEqualTo(lease.getValue().getAsLong());
                assertThat(found.getTTL()).isPositive();
            }
        }
    }

    @Test
    void bumpsTheRevisionAndKeepsTheKeys() throws Exception {
        assertThat(restore(SAMPLE, "--bump-revision=1000", "--mark-compacted").out())
                .contains(" at revision 1239 ", "History: none; leases: 2");
        try (TestMember member = TestMember.start(restored())) {
            Channel root = login(member, "root");
            assertThat(range(root, 1239).getKvsList()).isEqualTo(expected("239").getKvsList());
            TestMember.assertRejected(() -> range(root, 1238), Status.Code.OUT_OF_RANGE, COMPACTED);
        }
    }

    /**
     * etcdctl 3.4 prints the same hash, revision and size. Since 3.6, the keys are the live ones.
     */
    @Test
    void statusPrintsTheFiguresOfEtcdutl36() throws IOException {
        assertThat(TestCommands.run("snapshot", "status", SAMPLE.toString()).out())
                .isEqualTo("c74b77bd, 239, %d, 78 kB, 3.6.0\n", expected("239").getKvsCount());
    }

    @Test
    void refusesDamagedSnapshotAndLeavesNothingBehind() throws IOException {
        byte[] whole = Files.readAllBytes(SAMPLE);
        assertRefused(Arrays.copyOf(whole, 50_000), "50000: the file is truncated");
        assertRefused(Arrays.copyOf(whole, whole.length - 1), "77855: snapshot missing hash");
        byte[] cycle = whole.clone();
        cycle[6 * 4096 + 24] = 6;
        assertRefused(cycle, "77824: expected sha256 ");
        assertRefused(cycle, "24600: page 6 is referenced twice", "--skip-hash-check");

        whole[whole.length - 1] ^= 1;
        Path file = assertRefused(whole, "77824: expected sha256 ");
        assertThat(TestCommands.run("snapshot", "status", file.toString()).exit()).isOne();
        assertThat(restore(file, "--skip-hash-check").exit()).isZero();
    }

    private Path assertRefused(byte[] contents, String error, String... flags) throws IOException {
        Path file = Files.write(folder.resolve("damaged.db"), contents);
        CommandResult result = restore(file, flags);
        assertThat(result.exit()).isOne();
        assertThat(result.err()).startsWith("jangada: " + file + " at " + error).hasLineCount(1);
        assertThat(contents(folder)).containsOnlyKeys(folder, file);
        return file;
    }

    private static JsonObject served() throws IOException {
        return JsonParser.parseString(Files.readString(SAMPLE.resolveSibling("etcd-3.6.14.json")))
                .getAsJsonObject();
    }

    private static RangeResponse expected(String revision) throws IOException {
        RangeResponse.Builder response = RangeResponse.newBuilder();
        JsonElement kvs = served().getAsJsonObject("kvsAtRevision").get(revision);
        JsonFormat.parser().merge("{\"kvs\":" + kvs + "}", response);
        return response.build();
    }

    private static Channel login(TestMember member, String user) throws IOException {
        String password = served().getAsJsonObject("passwords").get(user).getAsString();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(member.channel())
                        .authenticate(
                                AuthenticateRequest.newBuilder()
                                        .setName(user)
                                        .setPassword(password)
                                        .build())
                        .getToken());
        return ClientInterceptors.intercept(
                member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static RangeResponse range(Channel channel, long revision) {
        ByteString zero = ByteString.copyFrom(new byte[1]);
        return KVGrpc.newBlockingStub(channel)
                .range(
                        RangeRequest.newBuilder()
                                .setKey(zero)
                                .setRangeEnd(zero)
                                .setRevision(revision)
                                .build());
    }
}
