package io.jangada.standby.etcd;

import com.google.common.net.InetAddresses;

import io.jangada.standby.etcd.SourceSettings.Endpoint;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the endpoint of each connection. Those that the operator gave take turns. The source's
 * other members join in only while none of these responds, since they may be behind a firewall.
 * Thread-safe.
 */
final class EndpointRotation {
    /** The given endpoints whose latest connection has not responded. */
    private final Set<Endpoint> silent = new HashSet<>();

    private int turn;

    synchronized Endpoint next(List<Endpoint> given, List<String> members) {
        silent.retainAll(given);
        List<Endpoint> candidates = silent.containsAll(given) ? withMembers(given, members) : given;
        Endpoint chosen = candidates.get(Math.floorMod(turn++, candidates.size()));
        silent.add(chosen);
        return chosen;
    }

    static List<Endpoint> withMembers(List<Endpoint> given, List<String> members) {
        Stream<Endpoint> advertised = members.stream().map(url -> Endpoint.parse(url, false));
        return Stream.concat(given.stream(), advertised.filter(member -> isUsable(member, given)))
                .distinct()
                .toList();
    }

    synchronized void onResponse(Endpoint endpoint) {
        silent.remove(endpoint);
    }

    /** The password must neither lose its TLS, nor go to whatever listens on this host. */
    private static boolean isUsable(Endpoint member, List<Endpoint> given) {
        return (member.isTls() || given.stream().noneMatch(Endpoint::isTls))
                && (!isLocal(member) || given.stream().allMatch(EndpointRotation::isLocal));
    }

    private static boolean isLocal(Endpoint endpoint) {
        if (!InetAddresses.isInetAddress(endpoint.host())) {
            return endpoint.host().equalsIgnoreCase("localhost");
        }
        InetAddress address = InetAddresses.forString(endpoint.host());
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }
}
