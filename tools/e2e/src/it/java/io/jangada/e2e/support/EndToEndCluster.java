package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.cluster.ProcessCluster;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A JUnit extension that runs three members, or a single one, as processes, by default on loopback,
 * for the tests of one class and its nested classes. When a test fails, it prints the end of each
 * member's log.
 */
public final class EndToEndCluster extends ProcessCluster<TestProcess>
        implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);

    private final MemberEnvironment environment;
    private final List<String> flags;
    private final Client client;
    private final Client probe;
    private Path directory = Path.of("");
    private List<String> jvmOptions = List.of();

    private EndToEndCluster(
            int size,
            MemberEnvironment environment,
            boolean tls,
            List<String> flags,
            Client.Builder clients) {
        super(environment, tls, FreePorts.free(2 * size));
        this.environment = environment;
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
                1, new MemberEnvironment.Loopback(), false, List.of(flags), Client.builder());
    }

    /** As {@link #secure}, with one member. */
    public static EndToEndCluster secureSingle(List<String> flags, Client.Builder clients) {
        return new EndToEndCluster(1, new MemberEnvironment.Loopback(), true, flags, clients);
    }

    /** Gives the members this maximum heap, such as {@code 768m}. */
    public EndToEndCluster withHeap(String heap) {
        jvmOptions = List.of("-Xmx" + heap);
        return this;
    }

    /** Returns a cluster that runs in the given environment. */
    public static EndToEndCluster in(MemberEnvironment environment, String... flags) {
        return new EndToEndCluster(MEMBERS, environment, false, List.of(flags), Client.builder());
    }

    /**
     * Returns a cluster that uses only TLS. {@code clients} must have a certificate that it
     * accepts.
     */
    public static EndToEndCluster secure(List<String> flags, Client.Builder clients) {
        return new EndToEndCluster(MEMBERS, new MemberEnvironment.Loopback(), true, flags, clients);
    }

    /**
     * Returns a cluster whose test client logs in as {@code user} once authentication is enabled.
     */
    public static EndToEndCluster withUser(
            MemberEnvironment environment, String user, String password, String... flags) {
        return new EndToEndCluster(
                MEMBERS, environment, false, List.of(flags), Client.builder().user(user, password));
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
        startAll(server());
    }

    /** Starts all members with the command {@code server}, for example that of another release. */
    public void startAll(List<String> server) throws IOException {
        startAll(server, _ -> {});
    }

    /** Also lets {@code prepare} fill each member's {@link #data} first. */
    public void startAll(List<String> server, IntConsumer prepare) throws IOException {
        launchAll(server, prepare);
        awaitAllServing();
    }

    /** Starts all members, and does not wait until they serve. */
    public void launchAll() throws IOException {
        launchAll(server(), _ -> {});
    }

    private void launchAll(List<String> server, IntConsumer prepare) throws IOException {
        String parent = System.getProperty("it.clusters");
        directory =
                parent == null
                        ? DiskTempDirFactory.create()
                        : Files.createTempDirectory(Path.of(parent), "run");
        environment.open(directory);
        IntStream.range(0, size()).forEach(prepare);
        IntStream.range(0, size()).forEach(i -> start(i, command(i, data(i), server)));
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
        members().forEach(TestProcess::close);
        environment.close();
        if (directory.toString().isEmpty()) {
            return; // It never started, and the empty path is the working directory.
        }
        DiskTempDirFactory.delete(directory);
    }

    public Path directory() {
        return directory;
    }

    /** Returns a client for all members. */
    public Client client() {
        return client;
    }

    /** Returns a client that is pinned to member {@code i}. */
    public Client client(int i) {
        return client.pinnedTo(endpoint(i));
    }

    /** As {@link #client(int)}, for large requests, which may outlast the default timeout. */
    public Client patientClient(int i) {
        return client(i).withTimeout(Await.TIMEOUT);
    }

    @Override
    public Path data(int i) {
        return environment.data(i);
    }

    @Override
    protected List<String> server() {
        return JangadaCommand.server();
    }

    @Override
    public List<String> command(int i, Path data, List<String> server) {
        List<String> command = super.command(i, data, server);
        command.addAll(command.indexOf("-cp"), jvmOptions);
        return command;
    }

    @Override
    protected List<String> flags(int i) {
        return flags;
    }

    @Override
    protected TestProcess launch(int i, List<String> command) {
        return TestProcess.start(directory.resolve(name(i) + ".log"), command);
    }

    /** Also asserts that no member had exited before the signal. */
    @Override
    public void kill(int... indexes) {
        super.kill(indexes);
        IntStream.of(indexes).forEach(i -> assertThat(member(i).awaitExit()).isEqualTo(137));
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

    @Override
    protected void await(String description, BooleanSupplier condition) {
        Await.sparingly(description, condition);
    }

    @Override
    protected boolean isServing(int i) {
        Client at = probe.pinnedTo(endpoint(i)).withTimeout(PROBE_TIMEOUT);
        try {
            return at.get(Operation.Get.of(Range.key("serving"))).count() >= 0;
        } catch (CallException notYet) {
            return false;
        }
    }

    /** Returns a member's status, or nothing if it does not respond. */
    public Optional<MemberStatus> status(int i) {
        try {
            return Optional.of(probe.status(endpoint(i)));
        } catch (CallException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns the status of a member that runs, however slowly it responds. */
    public MemberStatus awaitStatus(int i) {
        return client.withTimeout(Await.TIMEOUT).status(endpoint(i));
    }

    /** Waits until all members have applied every change that was acknowledged before. */
    public void awaitAllServing() {
        IntStream.range(0, size()).forEach(this::awaitServing);
    }

    @Override
    protected Optional<RaftStatus> raftStatus(int i) {
        return status(i).map(s -> new RaftStatus(s.header().memberId(), s.leader(), s.raftTerm()));
    }

    /** The members other than {@code i}. */
    public static int[] others(int i) {
        return IntStream.range(0, MEMBERS).filter(other -> other != i).toArray();
    }

    @SuppressWarnings("SystemOut")
    public void showLogs() {
        for (TestProcess member : members()) {
            System.out.println("---- the end of a member's log, process " + member.pid());
            System.out.println(member.logTail());
        }
    }
}
