package io.jangada.bench.faults;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ExternalCommands;
import io.jangada.testing.cluster.MemberHosts;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Gives each member a network namespace, and routes between them. Clients run on the router, so
 * only the peers' packets are forwarded, and only those can be dropped. It changes mounts and
 * routes, and must run in the {@link FaultSandbox}.
 */
final class PeerNetwork implements MemberHosts {
    private static final Pattern DROPPED = Pattern.compile("counter packets [1-9]");

    private static final String ROUTER =
            """
            mount -t tmpfs netns /run
            ip link set lo up
            echo 1 >/proc/sys/net/ipv4/ip_forward
            """;

    private static final String MEMBER =
            """
            ip netns add m$1
            ip link add port$1 type veth peer name wire netns m$1
            ip address add 10.77.$1.1/24 dev port$1
            ip link set port$1 up
            ip -n m$1 link set lo up
            ip -n m$1 address add 10.77.$1.2/24 dev wire
            ip -n m$1 link set wire up
            ip -n m$1 route add default via 10.77.$1.1
            """;

    private PeerNetwork() {}

    static MemberHosts create() throws IOException, InterruptedException {
        ExternalCommands.run(List.of("sh", "-ec", ROUTER));
        for (int i = 0; i < BenchCluster.MEMBERS; i++) {
            ExternalCommands.run(List.of("sh", "-ec", MEMBER, "sh", "" + i));
        }
        return new PeerNetwork();
    }

    @Override
    public String host(int member) {
        return address(member);
    }

    @Override
    public List<String> commandPrefix(int member) {
        return List.of("nsenter", "--net=/run/netns/m" + member);
    }

    private static String address(int member) {
        return "10.77." + member + ".2";
    }

    /** Silently drops what any of the nftables expressions matches, with {@code $member} set. */
    static Fault.Injection drop(int member, String... matches)
            throws IOException, InterruptedException {
        var rules = new StringBuilder("add table ip fault;");
        rules.append("add chain ip fault peers { type filter hook forward priority 0; };");
        for (String match : matches) {
            rules.append(
                    "add rule ip fault peers %s counter drop;"
                            .formatted(match.replace("$member", address(member))));
        }
        nft(rules.toString());
        return () -> {
            String counters = nft("list table ip fault");
            nft("delete table ip fault");
            return DROPPED.matcher(counters).find();
        };
    }

    private static String nft(String commands) throws IOException, InterruptedException {
        return ExternalCommands.run(List.of("nft", commands));
    }
}
