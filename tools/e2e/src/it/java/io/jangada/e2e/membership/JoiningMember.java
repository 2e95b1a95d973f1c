package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A member process that joins an existing cluster, and can be restarted with the same flags. */
public final class JoiningMember implements AutoCloseable {
    private final String name;
    private final Path folder;
    private final List<String> flags;
    private final String endpoint;
    private final String peer;
    private final Client client;

    /** Every process started so far. Only the last may still be running. */
    private final List<TestProcess> processes = new ArrayList<>();

    /** Prepares a member with its files in {@code folder}, without starting it. */
    public JoiningMember(String name, Path folder, String... flags) {
        this.name = name;
        this.folder = folder;
        this.flags = List.of(flags);
        List<Integer> ports = FreePorts.free(2);
        endpoint = "127.0.0.1:" + ports.getFirst();
        peer = "http://127.0.0.1:" + ports.getLast();
        client = Client.builder().endpoints(List.of(endpoint)).build();
    }

    public String name() {
        return name;
    }

    public String endpoint() {
        return endpoint;
    }

    public String peer() {
        return peer;
    }

    /** Returns its entry for {@code --initial-cluster}. */
    public String initialClusterEntry() {
        return name + "=" + peer;
    }

    Path data() {
        return folder.resolve(name);
    }

    /** Returns a client for this member alone. */
    Client client() {
        return client;
    }

    public TestProcess program() {
        return processes.getLast();
    }

    /**
     * Adds this member to the cluster. As in etcd, that is rejected until the members have been
     * connected for five seconds, so it is retried.
     *
     * @param learner whether it needs an explicit promotion instead of becoming a voter
     *     automatically
     */
    public Members.Member add(Client cluster, boolean learner) {
        List<Members.Member> added = new ArrayList<>();
        Await.until(
                name + " is added",
                () -> {
                    try {
                        added.add(cluster.addMember(List.of(peer), learner).member());
                        return true;
                    } catch (CallException refused) {
                        assertThat(refused).hasMessage("etcdserver: unhealthy cluster");
                        return false;
                    }
                });
        return added.getFirst();
    }

    /** Promotes this member as soon as it has caught up. */
    void promote(Client cluster, long id) {
        Await.until(
                name + " is promoted",
                () -> {
                    try {
                        return cluster.promoteMember(id).members().stream()
                                .noneMatch(Members.Member::learner);
                    } catch (CallException refused) {
                        assertThat(program().isAlive()).as("it lives: %s", log()).isTrue();
                        assertThat(refused).hasMessageContaining("in sync with leader");
                        return false;
                    }
                });
    }

    /**
     * Starts or restarts the process.
     *
     * @param others the existing members, in the format of {@code --initial-cluster}
     */
    public void start(String others, String... tracer) {
        List<String> server = new ArrayList<>(List.of(tracer));
        server.addAll(JangadaCommand.server());
        start(server, others);
    }

    /** Starts the process with the command {@code server}, for example that of another release. */
    public void start(List<String> server, String others) {
        List<String> command = new ArrayList<>(server);
        command.addAll(List.of("--name", name, "--data-dir", data().toString()));
        String url = "http://" + endpoint;
        command.addAll(List.of("--listen-client-urls", url, "--advertise-client-urls", url));
        command.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
        String all = others + "," + initialClusterEntry();
        command.addAll(List.of("--initial-cluster", all, "--initial-cluster-state", "existing"));
        command.addAll(flags);
        processes.add(TestProcess.start(folder.resolve(name + ".log"), command));
    }

    /** Waits until it serves linearizable reads. */
    public void awaitServing() {
        Await.until(name + " serves", this::serves);
    }

    private boolean serves() {
        try {
            return client.get(Operation.Get.of(Range.key("serving"))).count() >= 0;
        } catch (CallException notYet) {
            assertThat(program().isAlive()).as("%s lives: %s", name, log()).isTrue();
            return false;
        }
    }

    boolean isLeader() {
        try {
            MemberStatus status = client.status(endpoint);
            return status.leader() == status.header().memberId();
        } catch (CallException unreachable) {
            return false;
        }
    }

    /** Returns the output of all its processes. */
    public String log() {
        return processes.isEmpty() ? name + " was not started" : program().log();
    }

    @Override
    public void close() {
        client.close();
        processes.forEach(TestProcess::close);
    }
}
