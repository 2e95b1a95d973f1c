package io.jangada.embedded.internal.group;

import io.jangada.embedded.RaftHostBuilder;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.ClientPortSettings;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.member.MemberSettings;
import io.jangada.raft.ServerId;
import io.jangada.transport.Address;
import io.jangada.transport.Addresses;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * The validated settings of a {@link RaftHostBuilder}.
 *
 * @param url at which the other hosts reach this one
 */
public record HostSettings(
        String cluster,
        Path directory,
        String url,
        Address listen,
        PeerUrls urls,
        @Nullable PeerTls tls,
        Duration electionTimeout,
        GroupLimits limits,
        @Nullable Executor executor,
        @Nullable ClientPortSettings clientPort,
        Set<String> administrators) {
    public String address() {
        return PeerUrls.toAddress(url);
    }

    /** The name of a group as a cluster of its own. */
    String nameOf(long group) {
        return cluster + "." + group;
    }

    public String toUrl(String argument, String address) {
        return urls.toUrl("the address", PeerUrls.requirePeerAddress(argument, address));
    }

    /** Numbers the hosts in the order of their addresses, so that the order of the list is free. */
    public Addresses founders(List<String> hosts) {
        Arguments.requireRange(
                "the number of hosts",
                Arguments.requireNonNull("hosts", hosts).size(),
                1,
                MemberSettings.MEMBERS_MAX);
        SortedSet<String> sorted = new TreeSet<>();
        for (String host : hosts) {
            if (!sorted.add(toUrl("each of hosts", host))) {
                throw new IllegalArgumentException("host " + host + " is given twice");
            }
        }
        SortedMap<ServerId, List<String>> founders = new TreeMap<>();
        sorted.forEach(each -> founders.put(new ServerId(founders.size() + 1L), List.of(each)));
        return new Addresses(founders);
    }
}
