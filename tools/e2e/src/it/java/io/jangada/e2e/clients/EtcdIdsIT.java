package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The cluster and its members get the same IDs as a real etcd with the same flags. IDs depend on
 * addresses, so both programs run on the same ports, one after the other.
 */
@Tag("long")
final class EtcdIdsIT {
    private static final Pattern CLUSTER_ID = Pattern.compile("\"cluster_id\":([0-9]+)");
    private static final Pattern MEMBER = Pattern.compile("\"ID\":([0-9]+),\"name\":\"(\\w+)\"");

    @TempDir private Path folder;

    /** The IDs as etcdctl prints them. */
    private record ClusterIds(String cluster, SortedMap<String, String> members) {}

    @BeforeAll
    static void requireTools() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    /** Only the client port differs from the defaults, and IDs do not depend on it. */
    @Test
    void defaultConfigurationGetsEtcdIds() {
        assumeThat(FreePorts.isFree(2380)).as("etcd's port for members is free").isTrue();
        List<Integer> clients = FreePorts.free(1);
        List<List<String>> flags = List.of(List.of());
        assertThat(jangadaIds(clients, flags)).isEqualTo(etcdIds(clients, flags));
    }

    @Test
    void memberWithTwoPeerUrlsAndTokenGetsEtcdIds() {
        List<Integer> ports = FreePorts.free(2);
        String peers =
                "http://127.0.0.1:%d,http://127.0.0.1:%d".formatted(ports.get(1), ports.get(0));
        List<List<String>> flags =
                List.of(
                        List.of(
                                "--name=solo",
                                "--listen-peer-urls=" + peers,
                                "--initial-advertise-peer-urls=" + peers,
                                "--initial-cluster=solo=" + peers.replace(",", ",solo="),
                                "--initial-cluster-token=a token"));
        List<Integer> clients = FreePorts.free(1);
        assertThat(jangadaIds(clients, flags)).isEqualTo(etcdIds(clients, flags));
    }

    @Test
    void threeMembersGetEtcdIds() {
        List<Integer> ports = FreePorts.free(3);
        SortedMap<String, String> peers = new TreeMap<>();
        peers.put("zeta", "http://127.0.0.1:" + ports.get(0));
        peers.put("m1", "http://127.0.0.1:" + ports.get(1));
        peers.put("alpha", "http://localhost:" + ports.get(2));
        String cluster =
                peers.entrySet().stream()
                        .map(peer -> peer.getKey() + "=" + peer.getValue())
                        .collect(Collectors.joining(","));
        List<List<String>> flags = new ArrayList<>();
        peers.forEach((name, peer) ->
                flags.add(
                        List.of(
                                "--name=" + name,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=" + cluster,
                                "--initial-cluster-token=three")));
        List<Integer> clients = FreePorts.free(3);
        ClusterIds ours = jangadaIds(clients, flags);
        assertThat(ours.members()).containsOnlyKeys("alpha", "m1", "zeta");
        assertThat(ours).isEqualTo(etcdIds(clients, flags));
    }

    private ClusterIds jangadaIds(List<Integer> clients, List<List<String>> flags) {
        return ids("jangada", JangadaCommand.server(), clients, flags);
    }

    private ClusterIds etcdIds(List<Integer> clients, List<List<String>> flags) {
        return ids("etcd", List.of("etcd"), clients, flags);
    }

    private ClusterIds ids(
            String name, List<String> program, List<Integer> clients, List<List<String>> flags) {
        List<TestProcess> members = new ArrayList<>();
        try {
            for (int i = 0; i < flags.size(); i++) {
                String client = "http://127.0.0.1:" + clients.get(i);
                List<String> command = new ArrayList<>(program);
                command.addAll(flags.get(i));
                command.add("--data-dir=" + folder.resolve(name + i));
                command.add("--listen-client-urls=" + client);
                command.add("--advertise-client-urls=" + client);
                members.add(TestProcess.start(folder.resolve(name + i + ".log"), command));
            }
            return ids(clients.getFirst(), flags.size(), members);
        } finally {
            members.forEach(TestProcess::close);
        }
    }

    private ClusterIds ids(int client, int count, List<TestProcess> members) {
        ClusterIds[] found = {new ClusterIds("", new TreeMap<>())};
        Await.sparingly(
                "all members have published their names",
                () -> {
                    assertThat(members).allMatch(TestProcess::isAlive);
                    found[0] = ids(client);
                    return found[0].members().size() == count;
                });
        return found[0];
    }

    private ClusterIds ids(int client) {
        ExitResult run =
                TestProcess.run(
                        folder,
                        List.of(
                                "etcdctl",
                                "--endpoints=127.0.0.1:" + client,
                                "member",
                                "list",
                                "-w",
                                "json"));
        Matcher cluster = CLUSTER_ID.matcher(run.out());
        SortedMap<String, String> members = new TreeMap<>();
        MEMBER.matcher(run.out())
                .results()
                .forEach(member -> members.put(member.group(2), member.group(1)));
        return new ClusterIds(cluster.find() ? cluster.group(1) : "", members);
    }
}
