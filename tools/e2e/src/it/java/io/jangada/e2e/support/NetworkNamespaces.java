package io.jangada.e2e.support;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs each member in its own network namespace, connected to a bridge. Clients are on the bridge
 * and always reach every member. Packets between members can be dropped.
 */
public final class NetworkNamespaces implements MemberEnvironment {
    private static final String TABLE =
            "add table inet cut; "
                    + "add chain inet cut incoming { type filter hook input priority 0; }; "
                    + "flush chain inet cut incoming; ";

    private final String subnet = unusedSubnet();
    private final String bridge = "jg" + ProcessHandle.current().pid();
    private Path directory = Path.of("");
    private @Nullable RootShell shell;

    @Override
    public void open(Path parent) {
        directory = parent;
        String undo =
                IntStream.range(0, EndToEndCluster.MEMBERS)
                                .mapToObj(i ->
                                        "[ ! -e /run/netns/%1$s ] || ip netns del %1$s || exit 1%n"
                                                .formatted(namespace(i)))
                                .collect(Collectors.joining())
                        + "[ ! -e /sys/class/net/%1$s ] || ip link del %1$s%n".formatted(bridge);
        shell = RootShell.open(parent, undo, "ip", "nft");
        shell.runIfAllowed(
                "ip link add %1$s type bridge && ip addr add %2$s254/24 dev %1$s && ip link set %1$s up"
                        .formatted(bridge, subnet));
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            shell.runIfAllowed(
                    """
                    set -e
                    ip netns add %1$s
                    ip link add %2$s type veth peer name eth0 netns %1$s
                    ip link set %2$s master %3$s up
                    ip -n %1$s addr add %4$s/24 dev eth0
                    ip -n %1$s link set eth0 up
                    ip -n %1$s link set lo up
                    """
                            .formatted(namespace(i), bridge + "m" + i, bridge, host(i)));
            dropIncoming(i, List.of());
        }
    }

    /**
     * Returns a subnet of the range reserved for benchmarks (RFC 2544) in which this machine has no
     * address.
     */
    private static String unusedSubnet() {
        try {
            List<String> used =
                    NetworkInterface.networkInterfaces()
                            .flatMap(NetworkInterface::inetAddresses)
                            .map(InetAddress::getHostAddress)
                            .toList();
            while (true) {
                String subnet = "198.18." + ThreadLocalRandom.current().nextInt(256) + ".";
                if (used.stream().noneMatch(address -> address.startsWith(subnet))) {
                    return subnet;
                }
            }
        } catch (SocketException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String namespace(int member) {
        return bridge + EndToEndCluster.name(member);
    }

    /** From now on, drops the packets from exactly {@code others} to {@code member}. */
    public void dropIncoming(int member, List<Integer> others) {
        String rules =
                others.stream()
                        .map(other ->
                                "add rule inet cut incoming ip saddr " + host(other) + " drop; ")
                        .collect(Collectors.joining());
        shell().run("ip netns exec " + namespace(member) + " nft '" + TABLE + rules + "'");
    }

    /**
     * Returns whether packets pass in both directions, by expecting a refusal from a closed port.
     */
    public boolean reaches(int from, int to) {
        String probe =
                "ip netns exec %s timeout 0.5 bash -c 'exec 3<>/dev/tcp/%s/1'"
                        .formatted(namespace(from), host(to));
        return shell().tryRun(probe).out().contains("refused");
    }

    private RootShell shell() {
        if (shell == null) {
            throw new IllegalStateException("not open");
        }
        return shell;
    }

    @Override
    public String host(int member) {
        return subnet + (member + 1);
    }

    @Override
    public Path data(int member) {
        return directory.resolve(EndToEndCluster.name(member));
    }

    @Override
    public List<String> commandPrefix(int member) {
        return List.of("ip", "netns", "exec", namespace(member));
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.close();
        }
    }
}
