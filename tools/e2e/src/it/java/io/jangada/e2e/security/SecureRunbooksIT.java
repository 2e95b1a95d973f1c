package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.MemberStatus;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.PreviousRelease;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the runbooks of the manual with their commands on a cluster under {@code --secure}. Each
 * member has a loopback address and a certificate of its own. The runbooks share one cluster,
 * because starting members takes most of the time.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SecureRunbooksIT {
    private static final int REMOVED = 3;
    private static final String EXISTING = "--initial-cluster-state=existing";

    @TempDir private Path folder;

    private final Server a = new Server("a", "127.0.0.1");
    private final Server b = new Server("b", "127.0.0.2");
    private final Server c = new Server("c", "127.0.0.3");
    private final Server d = new Server("d", "127.0.0.4");
    private final List<Server> founders = List.of(a, b, c);
    private String initialCluster = "";

    @RegisterExtension
    @SuppressWarnings("SystemOut")
    final TestExecutionExceptionHandler showLogs =
            (_, failure) -> {
                Stream.of(a, b, c, d).forEach(server -> System.out.println(server.logTail()));
                throw failure;
            };

    /**
     * In CI, these runbooks run under TLS. Without it, the console's tests readmit a member,
     * EtcdctlOperatorIT changes the members, HelmChartIT restores a cluster, and
     * VerifyAndRepairTest repairs a member.
     */
    @Test
    void runbooksThatDependOnCertificatesWork() throws IOException {
        issueCertificates("certs");
        found(JangadaCommand.server());
        moveFromHttpToHttps();
        moveMemberToAnotherHost();
        replaceAuthority();
        Path backup = backUp();
        recoverFromLostMajority();
        restoreWithDataDirAlone(backup);
    }

    @Test
    @Tag("slow")
    void everyRunbookWorksOnAFoundedCluster() throws IOException {
        followRunbooks(() -> found(JangadaCommand.server()));
    }

    @Test
    @Tag("slow")
    void everyRunbookWorksOnARestoredCluster() throws IOException {
        followRunbooks(() -> {
            found(JangadaCommand.server());
            Path backup = folder.resolve("origin.db");
            a.control("snapshot", "save", backup.toString());
            restoreCluster(backup);
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void everyRunbookWorksOnAnUpgradedCluster(PreviousRelease release) throws IOException {
        followRunbooks(() -> {
            found(release.command("server"));
            founders.forEach(Server::stop);
            founders.forEach(Server::start);
            founders.forEach(Server::awaitData);
            Await.sparingly(
                    "the cluster version rises",
                    () ->
                            a.call(client -> client.versionedStatus(a.clientUrl())).clusterVersion()
                                    == 5);
        });
    }

    private void followRunbooks(Runnable createCluster) throws IOException {
        issueCertificates("certs");
        createCluster.run();
        readmitMemberWithLostDisk();
        moveFromHttpToHttps();
        addAndPromoteLearner();
        moveAndRemoveLeader();
        replaceMemberWithLostDisk();
        moveMemberToAnotherHost();
        replaceAuthority();
        changeElectionTimeout();
        Path backup = backUp();
        recoverFromLostMajority();
        restoreCluster(backup);
        readmitMemberWithLostDisk();
        changeAllAddresses();
        restoreWithDataDirAlone(backup);
        repairSingleMember();
    }

    @AfterEach
    void killServers() {
        Stream.of(a, b, c, d).forEach(Server::kill);
    }

    private void found(List<String> release) {
        founders.forEach(server -> server.scheme = "http");
        initialCluster = cluster(founders);
        founders.forEach(server -> server.start(release));
        founders.forEach(Server::awaitServing);
        a.call(client -> client.put("kept", "yes"));
    }

    private void readmitMemberWithLostDisk() {
        String id = c.id();
        c.kill();
        c.generation++;
        a.awaitData();
        c.start();
        assertThat(c.program().awaitExit()).isEqualTo(JangadaCommand.HALTED);
        // The first refusal has stopped the member, so only one of its peers may have seen it.
        succeed(withCertificate(a.clientUrl() + "," + b.clientUrl(), "member", "readmit", id));
        c.start();
        c.awaitData();
        assertThat(c.id()).isEqualTo(id);
    }

    /** The members take each other's hosts, on which their old ports are closed. */
    private void changeAllAddresses() {
        long revision = a.call(client -> client.put("kept", "yes")).header().revision();
        founders.forEach(Server::kill);
        String first = a.host;
        a.host = b.host;
        b.host = c.host;
        c.host = first;
        initialCluster = cluster(founders);
        Server newest =
                Collections.max(
                        founders, Comparator.comparing(this::lastUsableEntry, Arrays::compare));
        newest.start("--force-new-cluster");
        newest.awaitData();
        long jumped = newest.status().header().revision();
        assertThat(jumped).isGreaterThan(revision + 1_000_000_000);
        newest.control("member", "update", newest.id(), "--peer-urls=" + newest.peerUrl());
        for (Server server : List.of(newest.next(), newest.next().next())) {
            server.generation++;
            join(newest, server);
            server.awaitData();
            assertThat(server.status().header().revision()).isEqualTo(jumped);
        }
    }

    /** Returns the term and the index of the line "usable" that {@code verify} prints. */
    private long[] lastUsableEntry(Server server) {
        String report = succeed("verify", server.data().toString());
        Matcher usable =
                Pattern.compile("usable +up to index (\\d+) of term (\\d+)").matcher(report);
        assertThat(usable.find()).as(report).isTrue();
        return new long[] {Long.parseLong(usable.group(2)), Long.parseLong(usable.group(1))};
    }

    private void moveFromHttpToHttps() {
        for (Server server : founders) {
            String id = server.id();
            String update = "--peer-urls=" + server.peerUrl().replace("http:", "https:");
            server.next().control("member", "update", id, update);
            server.stop();
            server.scheme = "https";
            server.start(EXISTING);
            server.awaitData();
        }
        assertThat(a.control("member", "list", "-w", "table"))
                .contains(a.peerUrl(), b.peerUrl(), c.peerUrl());
        Await.sparingly(
                "all members advertise https",
                () -> !a.control("member", "list").contains("http:"));
        assertThat(a.control("endpoint", "status", "--cluster", "-w", "table"))
                .contains(a.clientUrl(), b.clientUrl(), c.clientUrl());
    }

    private void addAndPromoteLearner() {
        join(a, d, "--learner");
        a.controlWhenHealthy("member", "promote", d.awaitId());
        d.awaitData();
    }

    private void moveAndRemoveLeader() {
        String endpoints =
                Stream.of(a, b, c, d).map(Server::clientUrl).collect(Collectors.joining(","));
        succeed(withCertificate(endpoints, "move-leader", d.id()));
        assertThat(Long.toHexString(d.status().leader())).isEqualTo(d.id());
        a.controlWhenHealthy("member", "remove", d.id());
        assertThat(d.program().awaitExit()).isEqualTo(REMOVED);
        a.awaitData();
    }

    private void replaceMemberWithLostDisk() {
        String id = c.id();
        c.kill();
        c.generation++;
        a.awaitData();
        a.controlWhenHealthy("member", "remove", id);
        join(a, c);
        c.awaitData();
        assertThat(c.id()).isNotEqualTo(id);
    }

    private void moveMemberToAnotherHost() {
        String id = b.id();
        String moved = b.peerUrl().replace(b.host, "127.0.0.5");
        a.controlWhenHealthy("member", "update", id, "--peer-urls=" + moved);
        b.stop();
        b.host = "127.0.0.5";
        b.start();
        b.awaitData();
        assertThat(b.id()).isEqualTo(id);
    }

    /** The members keep running while their files are replaced. */
    private void replaceAuthority() throws IOException {
        Path next = issueCertificates("next");
        Path old = Files.copy(cert("root.crt"), folder.resolve("old.crt"));
        Path oldKey = Files.copy(cert("root.key"), folder.resolve("old.key"));
        String both = Files.readString(cert("ca.crt")) + Files.readString(next.resolve("ca.crt"));
        replace(Files.writeString(folder.resolve("both.crt"), both), "ca.crt");
        for (String name : List.of(a.host, b.host, c.host, "root")) {
            replace(next.resolve(name + ".crt"), name + ".crt");
            replace(next.resolve(name + ".key"), name + ".key");
        }
        replace(next.resolve("ca.crt"), "ca.crt");
        founders.forEach(Server::awaitData);
        TestProcess.ExitResult refused =
                run(
                        "--endpoints=" + a.clientUrl(),
                        "--cacert=" + cert("ca.crt"),
                        "--cert=" + old,
                        "--key=" + oldKey,
                        "--command-timeout=2s",
                        "get",
                        "kept");
        assertThat(refused.status()).as(refused.out()).isNotZero();
    }

    /** The restart also makes the members connect with their new certificates. */
    private void changeElectionTimeout() {
        c.stop();
        c.start(EXISTING, "--election-timeout=1500");
        c.awaitData();
    }

    private Path backUp() {
        a.call(client -> {
            client.users().add("root", "secret");
            client.users().grantRole("root", "root");
            client.users().enable();
            return client.put("last", "before the backup");
        });
        Path backup = folder.resolve("backup.db");
        a.control("snapshot", "save", backup.toString());
        assertThat(succeed("snapshot", "status", backup.toString(), "-w", "json"))
                .contains("\"totalKey\":2,");
        return backup;
    }

    private void recoverFromLostMajority() {
        long oldCluster = a.status().header().clusterId();
        founders.forEach(Server::kill);
        assertThat(succeed("verify", a.data().toString())).contains("usable").endsWith("sound\n");
        a.start("--force-new-cluster");
        a.awaitData();
        assertThat(a.status().header().clusterId()).isNotEqualTo(oldCluster);
        a.stop();
        a.start();
        a.awaitData();
        b.generation++;
        join(a, b);
        b.awaitData();
    }

    private void restoreCluster(Path backup) {
        a.call(client -> client.put("kept", "overwritten after the backup"));
        founders.forEach(Server::kill);
        initialCluster = cluster(founders);
        for (Server server : founders) {
            server.generation++;
            succeed(
                    "snapshot",
                    "restore",
                    backup.toString(),
                    "--name=" + server.name,
                    "--data-dir=" + server.data(),
                    "--initial-cluster=" + initialCluster,
                    "--initial-advertise-peer-urls=" + server.peerUrl(),
                    "--bump-revision=1000000000",
                    "--mark-compacted");
            server.start();
        }
        founders.forEach(Server::awaitData);
        assertThat(b.call(client -> client.put("kept", "yes")).header().revision())
                .isGreaterThan(1_000_000_000);
    }

    /** As in guides for Kubernetes, the connection flags of etcdctl follow the command. */
    private void restoreWithDataDirAlone(Path backup) {
        founders.forEach(Server::kill);
        a.generation++;
        initialCluster = cluster(List.of(a));
        succeed(
                "snapshot",
                "restore",
                backup.toString(),
                "--data-dir=" + a.data(),
                "--endpoints=" + a.clientUrl(),
                "--cacert=" + cert("ca.crt"));
        a.start();
        a.awaitData();
        String update = "member update " + a.id() + " --peer-urls=" + a.peerUrl();
        assertThat(a.program().log()).contains(update);
        a.control(update.split(" "));
        assertThat(a.control("member", "list")).contains(", a, " + a.peerUrl());
    }

    private void repairSingleMember() throws IOException {
        String marker = "this entry is damaged";
        a.call(client -> client.put("damaged", marker));
        a.call(client -> client.put("later", "cut from the log too"));
        a.stop();
        corruptWal(a.data(), marker);
        String data = a.data().toString();
        assertThat(run("verify", data).out()).endsWith("damaged\n");
        assertThat(run("repair", data).status()).isOne();
        succeed("repair", "--yes", data);
        assertThat(succeed("verify", data)).endsWith("sound\n");
        a.start();
        a.awaitData();
        // The stop flushed the store, so it has the entries that the repair cut from the log.
        assertThat(a.call(client -> client.get("damaged")).isPresent()).isTrue();
        assertThat(a.call(client -> client.get("later")).isPresent()).isTrue();
    }

    /** Adds {@code server} and starts it with the initial cluster that the command prints. */
    private void join(Server through, Server server, String... flags) {
        List<String> add = new ArrayList<>(List.of("member", "add", server.name));
        add.add("--peer-urls=" + server.peerUrl());
        add.addAll(List.of(flags));
        String printed = through.controlWhenHealthy(add.toArray(String[]::new));
        Matcher cluster = Pattern.compile("ETCD_INITIAL_CLUSTER=\"(.*)\"").matcher(printed);
        assertThat(cluster.find()).as(printed).isTrue();
        server.start(EXISTING, "--initial-cluster=" + cluster.group(1));
    }

    private Path issueCertificates(String name) {
        Path directory = folder.resolve(name);
        List<String> command = new ArrayList<>(List.of("certificates", directory.toString()));
        for (int host = 1; host <= 5; host++) {
            command.add("--member=127.0.0." + host);
        }
        command.add("--client=root");
        succeed(command.toArray(String[]::new));
        return directory;
    }

    private Path cert(String name) {
        return folder.resolve("certs").resolve(name);
    }

    private void replace(Path source, String name) throws IOException {
        Files.move(source, cert(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void corruptWal(Path data, String text) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("member"))) {
            for (Path file : files.filter(one -> one.toString().contains("segment-")).toList()) {
                int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                        bytes.seek(at);
                        bytes.write(text.charAt(0) ^ 1);
                    }
                    return;
                }
            }
        }
        throw new AssertionError("no segment contains: " + text);
    }

    private static String cluster(List<Server> servers) {
        return servers.stream()
                .map(server -> server.name + "=" + server.peerUrl())
                .collect(Collectors.joining(","));
    }

    private String[] withCertificate(String endpoints, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--endpoints=" + endpoints));
        all.addAll(List.of("--dial-timeout=30s", "--command-timeout=60s"));
        if (endpoints.startsWith("https")) {
            all.add("--cacert=" + cert("ca.crt"));
            all.addAll(List.of("--cert=" + cert("root.crt"), "--key=" + cert("root.key")));
        }
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    private TestProcess.ExitResult run(String... arguments) {
        if (arguments[0].startsWith("--endpoints=")) {
            return JangadaCommand.runClient(arguments);
        }
        if (Stream.of(arguments).noneMatch(word -> word.startsWith("--endpoints="))) {
            return JangadaCommand.runTool(folder, arguments);
        }
        // Only the launcher drops the connection flags of an offline command.
        List<String> command = new ArrayList<>(List.of(JangadaCommand.launcher().toString()));
        command.addAll(List.of(arguments));
        return TestProcess.run(folder, command);
    }

    private String succeed(String... arguments) {
        TestProcess.ExitResult run = run(arguments);
        assertThat(run.status()).as("%s: %s", List.of(arguments), run.out()).isZero();
        return run.out();
    }

    /** One machine, with its addresses, its current data directory and its process. */
    private final class Server {
        final String name;
        final List<Integer> ports = FreePorts.free(2);
        String host;
        String scheme = "https";

        /** Counts the data directories that this machine has had. */
        int generation;

        private @Nullable TestProcess program;

        Server(String name, String host) {
            this.name = name;
            this.host = host;
        }

        String clientUrl() {
            return scheme + "://" + host + ":" + ports.get(0);
        }

        String peerUrl() {
            return scheme + "://" + host + ":" + ports.get(1);
        }

        Path data() {
            return folder.resolve(name + generation);
        }

        Server next() {
            return founders.get((founders.indexOf(this) + 1) % founders.size());
        }

        void start(String... flags) {
            start(JangadaCommand.server(), flags);
        }

        void start(List<String> release, String... flags) {
            List<String> command = new ArrayList<>(release);
            command.addAll(List.of("--name=" + name, "--data-dir=" + data()));
            command.add("--listen-client-urls=" + clientUrl());
            command.add("--advertise-client-urls=" + clientUrl());
            command.add("--listen-peer-urls=" + peerUrl());
            command.add("--initial-advertise-peer-urls=" + peerUrl());
            command.add("--initial-cluster=" + initialCluster);
            boolean secure = scheme.equals("https");
            command.add("--secure=" + secure);
            for (String side : secure ? List.of("--", "--peer-") : List.of("--peer-")) {
                command.add(side + "trusted-ca-file=" + cert("ca.crt"));
                command.add(side + "cert-file=" + cert(host + ".crt"));
                command.add(side + "key-file=" + cert(host + ".key"));
            }
            command.addAll(List.of(flags));
            program = TestProcess.start(folder.resolve(name + ".log"), command);
        }

        TestProcess program() {
            return Objects.requireNonNull(program);
        }

        void stop() {
            program().signal("TERM");
            assertThat(program().awaitExit()).isZero();
        }

        void kill() {
            if (program != null) {
                program.close();
            }
        }

        String logTail() {
            return "---- " + name + "\n" + (program == null ? "" : program.logTail());
        }

        /** Uses a new connection, so the call needs the certificates as they are now. */
        <T> T call(Function<Client, T> call) {
            Client.Builder builder =
                    Client.builder()
                            .endpoints(List.of(clientUrl()))
                            .timeout(Duration.ofSeconds(30));
            if (scheme.equals("https")) {
                builder.caCertificates(cert("ca.crt"))
                        .certificate(cert("root.crt"), cert("root.key"));
            }
            try (Client client = builder.build()) {
                return call.apply(client);
            }
        }

        MemberStatus status() {
            return call(client -> client.status(clientUrl()));
        }

        String id() {
            return Long.toHexString(status().header().memberId());
        }

        String awaitId() {
            await(client -> client.status(clientUrl()));
            return id();
        }

        void awaitServing() {
            await(client -> client.get("kept"));
        }

        void awaitData() {
            awaitServing();
            assertThat(call(client -> client.get("kept")).map(KeyValue::text)).hasValue("yes");
        }

        private void await(Function<Client, Object> request) {
            Await.sparingly(
                    name + " answers",
                    () -> {
                        assertThat(program().isAlive()).as("%s is running", name).isTrue();
                        try {
                            call(client ->
                                    request.apply(client.withTimeout(Duration.ofSeconds(2))));
                            return true;
                        } catch (CallException notYet) {
                            return false;
                        }
                    });
        }

        String control(String... arguments) {
            return succeed(withCertificate(clientUrl(), arguments));
        }

        /** Repeats a membership change while it is refused for a reason that passes by itself. */
        String controlWhenHealthy(String... arguments) {
            Pattern passing = Pattern.compile("unhealthy cluster|not enough started|in sync with");
            TestProcess.ExitResult[] last = new TestProcess.ExitResult[1];
            Await.sparingly(
                    String.join(" ", arguments),
                    () -> {
                        last[0] = run(withCertificate(clientUrl(), arguments));
                        return !passing.matcher(last[0].out()).find();
                    });
            assertThat(last[0].status()).as(last[0].out()).isZero();
            return last[0].out();
        }
    }
}
