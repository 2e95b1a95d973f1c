package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A JUnit extension that runs three members, or a single one, as processes, by default on loopback,
 * for the tests of one class and its nested classes. When a test fails, it prints the end of each
 * member's log. Members are numbered from 0.
 */
public final class EndToEndCluster
        implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
    public static final int MEMBERS = 3;

    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);

    private final MemberEnvironment environment;
    private final String scheme;
    private final List<String> flags;
    private final List<Integer> clientPorts = FreePorts.free(MEMBERS);
    private final List<Integer> peerPorts = FreePorts.free(MEMBERS);
    private List<Integer> advertisedPeerPorts = peerPorts;
    private final TestProcess[] members;
    private final Client client;
    private final Client probe;
    private Path directory = Path.of("");
    private List<String> jvmOptions = List.of();

    private EndToEndCluster(
            int size,
            MemberEnvironment environment,
            String scheme,
            List<String> flags,
            Client.Builder clients) {
        members = new TestProcess[size];
        this.environment = environment;
        this.scheme = scheme;
        this.flags = flags;
        client = clients.endpoints(endpoints()).build();
        probe = client.withTimeout(PROBE_TIMEOUT);
    }

    /** Returns a cluster whose members get these additional flags. */
    public static EndToEndCluster of(String... flags) {
        return in(new MemberEnvironment.Loopback(), flags);
    }

    /** Returns a cluster of one member, for a test that is not about replication. */
    public static EndToEndCluster single(String... flags) {
        return new EndToEndCluster(
                1, new MemberEnvironment.Loopback(), "http://", List.of(flags), Client.builder());
    }

    /** As {@link #secure}, with one member. */
    public static EndToEndCluster secureSingle(List<String> flags, Client.Builder clients) {
        return new EndToEndCluster(1, new MemberEnvironment.Loopback(), "https://", flags, clients);
    }

    /** Gives the members this maximum heap, such as {@code 768m}. */
    public EndToEndCluster withHeap(String heap) {
        jvmOptions = List.of("-Xmx" + heap);
        return this;
    }

    /** Returns a cluster that runs in the given environment. */
    public static EndToEndCluster in(MemberEnvironment environment, String... flags) {
        return new EndToEndCluster(
                MEMBERS, environment, "http://", List.of(flags), Client.builder());
    }

    /**
     * Returns a cluster that uses only TLS. {@code clients} must have a certificate that it
     * accepts.
     */
    public static EndToEndCluster secure(List<String> flags, Client.Builder clients) {
        return new EndToEndCluster(
                MEMBERS, new MemberEnvironment.Loopback(), "https://", flags, clients);
    }

    /**
     * Returns a cluster whose test client logs in as {@code user} once authentication is enabled.
     */
    public static EndToEndCluster withUser(
            MemberEnvironment environment, String user, String password, String... flags) {
        return new EndToEndCluster(
                MEMBERS,
                environment,
                "http://",
                List.of(flags),
                Client.builder().user(user, password));
    }

    /**
     * Returns a cluster that elects in half the default time, which a busy machine still allows.
     */
    public static EndToEndCluster withShortTimeouts(String... flags) {
        return withTimeouts(50, 500, flags);
    }

    /** Returns a cluster with the timeouts of the Raft paper, which need idle cores. */
    public static EndToEndCluster withPaperTimeouts(String... flags) {
        return withTimeouts(30, 150, flags);
    }

    private static EndToEndCluster withTimeouts(
            int heartbeatMillis, int electionMillis, String... flags) {
        Stream<String> timeouts =
                Stream.of(
                        "--heartbeat-interval=" + heartbeatMillis,
                        "--election-timeout=" + electionMillis);
        return of(Stream.concat(timeouts, Stream.of(flags)).toArray(String[]::new));
    }

    @Override
    public void beforeAll(ExtensionContext tests) throws IOException {
        if (tests.getEnclosingTestClasses().isEmpty()) {
            startAll();
        }
    }

    /** Starts all members, for a test that does not use this as an extension. */
    public void startAll() throws IOException {
        startAll(JangadaCommand.server());
    }

    /** Starts all members with the command {@code server}, for example that of another release. */
    public void startAll(List<String> server) throws IOException {
        startAll(server, _ -> {});
    }

    /** Also lets {@code prepare} fill each member's {@link #data} first. */
    public void startAll(List<String> server, IntConsumer prepare) throws IOException {
        launchAll(server, prepare);
        IntStream.range(0, members.length).forEach(this::awaitServing);
    }

    /** Starts all members, and does not wait until they serve. */
    public void launchAll() throws IOException {
        launchAll(JangadaCommand.server(), _ -> {});
    }

    private void launchAll(List<String> server, IntConsumer prepare) throws IOException {
        String parent = System.getProperty("it.clusters");
        directory =
                parent == null
                        ? DiskTempDirFactory.create()
                        : Files.createTempDirectory(Path.of(parent), "run");
        environment.open(directory);
        IntStream.range(0, members.length).forEach(prepare);
        IntStream.range(0, members.length).forEach(i -> start(i, command(i, data(i), server)));
    }

    @Override
    public void afterTestExecution(ExtensionContext test) {
        if (test.getExecutionException().isPresent()) {
            showLogs();
        }
    }

    @Override
    public void afterAll(ExtensionContext tests) throws IOException {
        if (tests.getEnclosingTestClasses().isEmpty()) {
            shutDown();
        }
    }

    /** Kills all members and deletes their files. */
    public void shutDown() throws IOException {
        client.close();
        for (TestProcess member : members) {
            if (member != null) {
                member.close();
            }
        }
        environment.close();
        if (directory.toString().isEmpty()) {
            return; // It never started, and the empty path is the working directory.
        }
        DiskTempDirFactory.delete(directory);
    }

    /**
     * Makes the members advertise other peer ports than they listen on, for example those of
     * proxies.
     */
    public void advertise(List<Integer> ports) {
        advertisedPeerPorts = List.copyOf(ports);
    }

    public List<Integer> peerPorts() {
        return peerPorts;
    }

    public Path directory() {
        return directory;
    }

    public List<String> endpoints() {
        return IntStream.range(0, members.length)
                .mapToObj(i -> environment.host(i) + ":" + clientPorts.get(i))
                .toList();
    }

    public String endpoint(int i) {
        return endpoints().get(i);
    }

    /** Returns a client for all members. */
    public Client client() {
        return client;
    }

    /** Returns a client that is pinned to member {@code i}. */
    public Client client(int i) {
        return client.pinnedTo(endpoint(i));
    }

    public TestProcess member(int i) {
        return members[i];
    }

    /** Starts or restarts a member. */
    public void start(int i) {
        start(i, data(i));
    }

    /** Starts a member on another data directory. */
    public void start(int i, Path data) {
        start(i, command(i, data));
    }

    /** Starts a member with a custom command. */
    public void start(int i, List<String> command) {
        members[i] = TestProcess.start(log(i), command);
    }

    /** Returns the command that runs member {@code i} on the data directory {@code data}. */
    public List<String> command(int i, Path data) {
        return command(i, data, JangadaCommand.server());
    }

    /**
     * Like {@link #command(int, Path)}, with {@code server} in the place of this build's server.
     */
    public List<String> command(int i, Path data, List<String> server) {
        List<String> command = new ArrayList<>(environment.commandPrefix(i));
        command.addAll(server);
        command.addAll(command.indexOf("-cp"), jvmOptions);
        String client = scheme + endpoint(i);
        command.addAll(List.of("--name", name(i), "--data-dir", data.toString()));
        command.addAll(List.of("--listen-client-urls", client, "--advertise-client-urls", client));
        command.addAll(List.of("--listen-peer-urls", listenPeer(i)));
        command.addAll(List.of("--initial-advertise-peer-urls", peer(i)));
        command.addAll(List.of("--initial-cluster", initialCluster()));
        command.addAll(flags);
        return command;
    }

    private String listenPeer(int i) {
        return scheme + environment.host(i) + ":" + peerPorts.get(i);
    }

    public String initialCluster() {
        return IntStream.range(0, members.length)
                .mapToObj(i -> name(i) + "=" + peer(i))
                .collect(Collectors.joining(","));
    }

    public static String name(int i) {
        return "m" + i;
    }

    public String peer(int i) {
        return scheme + environment.host(i) + ":" + advertisedPeerPorts.get(i);
    }

    public Path data(int i) {
        return environment.data(i);
    }

    private Path log(int i) {
        return directory.resolve(name(i) + ".log");
    }

    /** Kills members with SIGKILL, all at once, and waits until they are gone. */
    public void kill(int... indexes) {
        List<TestProcess> programs = IntStream.of(indexes).mapToObj(this::member).toList();
        programs.forEach(TestProcess::kill);
        programs.forEach(program -> assertThat(program.awaitExit()).isEqualTo(137));
    }

    /**
     * Repeats the request, which the cluster refuses until its members have been connected for a
     * while.
     */
    public void removeMember(long id) {
        Await.sparingly(
                "member %x is removed".formatted(id),
                () -> {
                    try {
                        var _ = client.removeMember(id);
                        return true;
                    } catch (CallException refused) {
                        return String.valueOf(refused.getMessage()).contains("member not found");
                    }
                });
    }

    /** Waits until a member serves linearizable reads. */
    public void awaitServing(int i) {
        Client at = probe.pinnedTo(endpoint(i)).withTimeout(PROBE_TIMEOUT);
        Await.sparingly(
                name(i) + " serves",
                () -> {
                    try {
                        return at.get(Operation.Get.of(Range.key("serving"))).count() >= 0;
                    } catch (CallException notYet) {
                        assertThat(member(i).isAlive()).as("%s lives", name(i)).isTrue();
                        return false;
                    }
                });
    }

    /** Returns a member's status, or nothing if it does not respond. */
    public Optional<MemberStatus> status(int i) {
        try {
            return Optional.of(probe.status(endpoint(i)));
        } catch (CallException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns the member's term if it reports itself as leader, and otherwise 0. */
    public long leaderTerm(int i) {
        return status(i)
                .filter(status -> status.leader() == status.header().memberId())
                .map(MemberStatus::raftTerm)
                .orElse(0L);
    }

    /**
     * Waits until one of these members is the leader and another one knows a leader in that term.
     */
    public int awaitLeader(int... among) {
        int[] found = {-1};
        Await.sparingly(
                "a leader",
                () -> {
                    found[0] = leader(among);
                    return found[0] >= 0;
                });
        return found[0];
    }

    public int awaitLeader() {
        return awaitLeader(0, 1, 2);
    }

    private int leader(int... among) {
        List<MemberStatus> statuses =
                IntStream.of(among).mapToObj(this::status).flatMap(Optional::stream).toList();
        for (int i : among) {
            long term = leaderTerm(i);
            long followers =
                    statuses.stream()
                            .filter(status -> term > 0 && status.raftTerm() == term)
                            .filter(status -> status.leader() != 0)
                            .count();
            if (followers >= 2) {
                return i;
            }
        }
        return -1;
    }

    /** The members other than {@code i}. */
    public static int[] others(int i) {
        return IntStream.range(0, MEMBERS).filter(other -> other != i).toArray();
    }

    @SuppressWarnings("SystemOut")
    public void showLogs() {
        for (TestProcess member : members) {
            if (member == null) {
                continue;
            }
            System.out.println("---- the end of a member's log, process " + member.pid());
            System.out.println(member.logTail());
        }
    }
}
