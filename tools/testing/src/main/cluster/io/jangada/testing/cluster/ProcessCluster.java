package io.jangada.testing.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the members of Jangada or etcd as processes, numbered from 0. It stops only processes that
 * it started. A subclass supplies the program, its files and the client that probes it.
 */
public abstract class ProcessCluster<P extends LoggedProcess> {
    /** The usual size of a cluster. */
    public static final int MEMBERS = 3;

    /** What a member reports about itself. {@code leader} is 0 if it knows no leader. */
    public record RaftStatus(long memberId, long leader, long term) {}

    private final MemberHosts hosts;
    private final String scheme;
    private final int founders;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Integer> peerPorts = new ArrayList<>();
    private List<Integer> advertisedPeerPorts = peerPorts;

    /** The latest process of each member. Several threads may start and stop members. */
    private final Map<Integer, P> members = new ConcurrentSkipListMap<>();

    /** Takes two free ports for each founding member, and starts no process. */
    protected ProcessCluster(MemberHosts hosts, boolean tls, List<Integer> ports) {
        this.hosts = hosts;
        scheme = tls ? "https://" : "http://";
        founders = ports.size() / 2;
        clientPorts.addAll(ports.subList(0, founders));
        peerPorts.addAll(ports.subList(founders, ports.size()));
    }

    /** Returns the member's data directory. */
    public abstract Path data(int i);

    /** Returns the command that starts a server, without a member's flags. */
    protected abstract List<String> server();

    /** Returns the flags that follow the member's name, directory and addresses. */
    protected abstract List<String> flags(int i);

    protected abstract P launch(int i, List<String> command);

    /** Returns whether one linearizable read on the member succeeds. */
    protected abstract boolean isServing(int i);

    /** Returns nothing if the member does not respond. */
    protected abstract Optional<RaftStatus> raftStatus(int i);

    /** Polls until the condition holds, and throws after a timeout. */
    protected abstract void await(String description, BooleanSupplier condition);

    public static String name(int i) {
        return "m" + i;
    }

    /** Returns the number of founding members. */
    public int size() {
        return founders;
    }

    /** Returns the host and port at which the member serves clients. */
    public String endpoint(int i) {
        return hosts.host(i) + ":" + clientPorts.get(i);
    }

    public List<String> endpoints() {
        return IntStream.range(0, founders).mapToObj(this::endpoint).toList();
    }

    public String clientUrl(int i) {
        return scheme + endpoint(i);
    }

    /** Returns the member's advertised peer URL. */
    public String peer(int i) {
        return scheme + hosts.host(i) + ":" + advertisedPeerPorts.get(i);
    }

    public List<Integer> peerPorts() {
        return List.copyOf(peerPorts);
    }

    /** Makes the members advertise other peer ports than they listen on, such as a proxy's. */
    public void advertise(List<Integer> ports) {
        advertisedPeerPorts = List.copyOf(ports);
    }

    /** Gives a joining member its addresses, and returns its number. */
    public int addAddresses(int clientPort, int peerPort) {
        clientPorts.add(clientPort);
        peerPorts.add(peerPort);
        return peerPorts.size() - 1;
    }

    public String initialCluster() {
        return IntStream.range(0, peerPorts.size())
                .mapToObj(i -> name(i) + "=" + peer(i))
                .collect(Collectors.joining(","));
    }

    /** Returns the flags that say where and as what a member runs, or is restored. */
    public List<String> identityFlags(int i, Path data) {
        return List.of(
                "--name=" + name(i),
                "--data-dir=" + data,
                "--initial-cluster=" + initialCluster(),
                "--initial-advertise-peer-urls=" + peer(i));
    }

    /** Returns the command that runs member {@code i} on the data directory {@code data}. */
    public List<String> command(int i, Path data) {
        return command(i, data, server());
    }

    /** Like {@link #command(int, Path)}, with another server, such as an older release. */
    public List<String> command(int i, Path data, List<String> server) {
        List<String> command = new ArrayList<>(hosts.commandPrefix(i));
        command.addAll(server);
        command.addAll(identityFlags(i, data));
        command.add("--listen-client-urls=" + clientUrl(i));
        command.add("--advertise-client-urls=" + clientUrl(i));
        command.add("--listen-peer-urls=" + scheme + hosts.host(i) + ":" + peerPorts.get(i));
        command.addAll(flags(i));
        return command;
    }

    /** Starts or restarts a member, and does not wait for it. */
    public void start(int i) {
        start(i, data(i));
    }

    /** Starts a member on another data directory. */
    public void start(int i, Path data) {
        start(i, command(i, data));
    }

    /** Starts a member with a custom command. */
    public void start(int i, List<String> command) {
        members.put(i, launch(i, command));
    }

    public P member(int i) {
        return Objects.requireNonNull(members.get(i), () -> name(i) + " was never started");
    }

    /** Returns the latest process of each member that was started, even if it has exited. */
    public List<P> members() {
        return List.copyOf(members.values());
    }

    /** Kills members with SIGKILL, all at once, and waits until they have exited. */
    public void kill(int... indexes) {
        IntStream.of(indexes).forEach(i -> member(i).kill());
        IntStream.of(indexes).forEach(i -> member(i).awaitExit());
    }

    /** Waits until a member serves linearizable reads. */
    public void awaitServing(int i) {
        awaitMember(i, "serves", () -> isServing(i));
    }

    /** Waits for a condition on a member, and throws as soon as the member has exited. */
    protected void awaitMember(int i, String description, BooleanSupplier condition) {
        await(
                name(i) + " " + description,
                () -> {
                    if (!member(i).isAlive()) {
                        throw new IllegalStateException(
                                name(i) + " has exited; see " + member(i).log);
                    }
                    return condition.getAsBoolean();
                });
    }

    /** Returns the member's term if it reports itself as leader, and otherwise 0. */
    public long leaderTerm(int i) {
        return raftStatus(i)
                .filter(status -> status.leader() == status.memberId())
                .map(RaftStatus::term)
                .orElse(0L);
    }

    /** Finds the first member that reports itself as leader. */
    public Optional<Integer> findLeader() {
        return members.keySet().stream().filter(i -> leaderTerm(i) > 0).findFirst();
    }

    /**
     * Waits until one of these members is the leader and another one knows a leader in that term.
     */
    public int awaitLeader(int... among) {
        int[] found = {-1};
        await(
                "a leader",
                () -> {
                    found[0] = confirmedLeader(among);
                    return found[0] >= 0;
                });
        return found[0];
    }

    public int awaitLeader() {
        return awaitLeader(IntStream.range(0, founders).toArray());
    }

    private int confirmedLeader(int... among) {
        List<RaftStatus> led =
                IntStream.of(among)
                        .mapToObj(this::raftStatus)
                        .flatMap(Optional::stream)
                        .filter(status -> status.leader() != 0)
                        .toList();
        for (int i : among) {
            long term = leaderTerm(i);
            if (term > 0 && led.stream().filter(status -> status.term() == term).count() >= 2) {
                return i;
            }
        }
        return -1;
    }
}
