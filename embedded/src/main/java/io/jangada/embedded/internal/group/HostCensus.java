package io.jangada.embedded.internal.group;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.group.HostRequest.Step;
import io.jangada.embedded.internal.host.RetryLoop;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * Finds the groups that have a member on one host, which may be dead. Hosts have no registry, so it
 * asks some, and then all that those share a group with. Thread-safe, and never blocks.
 */
final class HostCensus {
    private final HostCalls calls;
    private final String subject;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final SortedMap<Long, SortedSet<String>> witnesses = new ConcurrentSkipListMap<>();

    private HostCensus(HostCalls calls, String subject) {
        this.calls = calls;
        this.subject = subject;
    }

    /**
     * Returns the hosts that list {@code subject}, for each group.
     *
     * @param required the census fails unless these respond
     */
    static CompletableFuture<SortedMap<Long, SortedSet<String>>> run(
            HostCalls calls, String subject, List<String> required) {
        HostCensus census = new HostCensus(calls, subject);
        return census.ask(
                        Stream.concat(required.stream(), Stream.of(calls.settings().url(), subject))
                                .toList(),
                        required)
                .thenApply(done -> census.witnesses);
    }

    /** The asked host's side. */
    static List<String> list(HostedReplicas<?> replicas, String subject) {
        List<String> listing = new ArrayList<>();
        SortedSet<String> hosts = new TreeSet<>();
        for (CatalogEntry entry : replicas.entries()) {
            List<String> members = replicas.withLatestMembers(entry).hosts();
            hosts.addAll(members);
            if (members.contains(subject)) {
                listing.add(Long.toString(entry.group()));
            }
        }
        listing.addAll(hosts);
        return listing;
    }

    private CompletableFuture<List<Boolean>> ask(List<String> hosts, List<String> required) {
        List<String> fresh = hosts.stream().filter(asked::add).toList();
        return GroupCoordinator.all(
                fresh.stream().map(host -> ask(host, required.contains(host))).toList());
    }

    private CompletableFuture<Boolean> ask(String host, boolean required) {
        return calls.call(
                        new HostRequest(
                                Step.LIST,
                                calls.settings().url(),
                                host,
                                CatalogEntry.absent(0),
                                subject,
                                ""))
                .exceptionally(thrown -> {
                    // The groups of a host that runs but cannot tell would be missed.
                    if (required
                            || (RetryLoop.unwrap(thrown) instanceof RaftException raft
                                    && raft.reason() == FailureReason.UNSUPPORTED)) {
                        throw new CompletionException(RetryLoop.unwrap(thrown));
                    }
                    return Response.ofListing(List.of());
                })
                .thenCompose(response -> follow(host, response.listing()))
                .thenApply(done -> true);
    }

    private CompletableFuture<List<Boolean>> follow(String host, List<String> listing) {
        List<String> hosts = new ArrayList<>();
        for (String word : listing) {
            if (word.contains("://")) {
                hosts.add(word);
            } else {
                witnesses
                        .computeIfAbsent(
                                Long.parseLong(word), group -> new ConcurrentSkipListSet<>())
                        .add(host);
            }
        }
        return ask(hosts, List.of());
    }
}
