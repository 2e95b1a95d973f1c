package io.jangada.embedded.internal.group;

import io.jangada.embedded.FailureReason;
import io.jangada.embedded.RaftException;
import io.jangada.embedded.internal.LibraryRecords;
import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.group.HostRequest.Step;
import io.jangada.embedded.internal.host.RetryLoop;
import io.jangada.embedded.internal.member.RaftExceptions;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Creates, deletes and finds a group on all of its hosts. It keeps no state, so a repeated call
 * continues from what their catalogs say. It never blocks.
 */
public record GroupCoordinator(HostSettings settings, HostCalls calls) {
    /**
     * No replica starts before every founder has reserved the group. Two creations that share a
     * host thus cannot both succeed, and a founder without an entry beside a live one has lost it.
     */
    public CompletableFuture<Void> create(long group, Addresses founders) {
        String name = settings.nameOf(group);
        long clusterId =
                LibraryRecords.digest(
                        name
                                + " "
                                + String.join(
                                        ",",
                                        founders.urls().values().stream()
                                                .map(List::getFirst)
                                                .toList()));
        Map<String, CatalogEntry> wanted = new TreeMap<>();
        founders.urls()
                .forEach((id, urls) ->
                        wanted.put(
                                urls.getFirst(),
                                CatalogEntry.wanted(
                                        group,
                                        0,
                                        LibraryRecords.founding(name, clusterId, id, founders))));
        return calls.describe(settings.url(), group)
                .thenCompose(own -> {
                    if (!wanted.containsKey(settings.url()) && own.entry().key() != 0) {
                        throw invalid(group, "already exists, or was deleted");
                    }
                    return callAll(Step.CHECK, wanted);
                })
                .thenCompose(found -> {
                    if (found.stream().allMatch(Response::running)) {
                        throw invalid(group, "already exists");
                    }
                    requireOneCodec(
                            group,
                            List.copyOf(wanted.keySet()),
                            found.stream().map(Response::codec).toList());
                    boolean begun = found.stream().anyMatch(each -> each.entry().isLive());
                    return withEffect(
                            callAll(Step.RESERVE, begun ? Map.of() : wanted)
                                    .thenCompose(reserved -> callAll(Step.START, wanted))
                                    .thenCompose(started -> callAll(Step.AWAIT_READY, wanted)));
                });
    }

    /** Each host has the codec at its position. An untyped state machine fits any codec. */
    static void requireOneCodec(long group, List<String> hosts, List<String> codecs) {
        Map<String, String> uses = new TreeMap<>();
        for (int i = 0; i < hosts.size(); i++) {
            String codec = codecs.get(i);
            if (!codec.isEmpty()) {
                uses.putIfAbsent(
                        codec,
                        "\"%s\" on host %s".formatted(codec, PeerUrls.toAddress(hosts.get(i))));
            }
        }
        if (uses.size() > 1) {
            throw invalid(
                    group,
                    "needs one command codec, but its state machine has "
                            + String.join(" and ", uses.values()));
        }
    }

    /** Ends when all calls have, even if one fails. */
    private CompletableFuture<List<Response>> callAll(Step step, Map<String, CatalogEntry> hosts) {
        return all(
                hosts.entrySet().stream()
                        .map(host -> calls.call(host.getKey(), step, host.getValue()))
                        .toList());
    }

    /**
     * Each tombstone lists the hosts that its replica knew, so a repeated call finds them again.
     */
    public CompletableFuture<Void> delete(long group) {
        return calls.describe(settings.url(), group)
                .thenCompose(own -> {
                    if (own.entry().key() == 0) {
                        throw invalid(
                                group,
                                "is unknown to host "
                                        + settings.address()
                                        + "; call one of the group's hosts");
                    }
                    return withEffect(
                            deleteOn(
                                    List.of(settings.url()),
                                    own.entry(),
                                    ConcurrentHashMap.newKeySet()));
                });
    }

    private CompletableFuture<Void> deleteOn(
            List<String> hosts, CatalogEntry entry, Set<String> asked) {
        List<CompletableFuture<Void>> deletions = new ArrayList<>();
        for (String host : hosts) {
            if (asked.add(host)) {
                deletions.add(
                        calls.call(host, Step.DELETE, entry)
                                .thenApply(Response::entry)
                                .thenCompose(left ->
                                        deleteOn(
                                                left.isOf(entry.record().clusterId())
                                                        ? left.hosts()
                                                        : List.of(),
                                                entry,
                                                asked)));
            }
        }
        return all(deletions).thenAccept(done -> {});
    }

    /**
     * Has a host with a running replica carry out a move.
     *
     * @param from empty to only add a replica
     */
    public CompletableFuture<Void> move(long group, String from, String to) {
        List<String> known =
                new ArrayList<>(
                        Stream.of(settings.url(), from, to)
                                .filter(url -> !url.isEmpty())
                                .distinct()
                                .toList());
        return findRunning(group, known, 0, List.of(from, to), null)
                .thenCompose(host ->
                        calls.call(
                                new HostRequest(
                                        Step.MOVE,
                                        settings.url(),
                                        host,
                                        CatalogEntry.absent(group),
                                        from,
                                        to)))
                .thenAccept(moved -> {});
    }

    /**
     * Asks the known hosts in turn, and those that they name. The ends of the move come last,
     * because their replicas may be outside the group.
     */
    private CompletableFuture<String> findRunning(
            long group,
            List<String> known,
            int next,
            List<String> ends,
            @Nullable String runningEnd) {
        if (next == known.size()) {
            if (runningEnd == null) {
                throw invalid(
                        group,
                        "is unknown or not running on the hosts "
                                + known.stream().map(PeerUrls::toAddress).toList()
                                + "; call a host on which it runs");
            }
            return CompletableFuture.completedFuture(runningEnd);
        }
        String host = known.get(next);
        return calls.describeIfReachable(host, group)
                .thenCompose(found -> {
                    List<String> members = found.entry().hosts();
                    boolean serves = found.running() && members.contains(host);
                    // The only member is asked at once, or the search could reach a group that it
                    // was forced out of.
                    if (serves && (!ends.contains(host) || members.size() == 1)) {
                        return CompletableFuture.completedFuture(host);
                    }
                    known.addAll(members.stream().filter(url -> !known.contains(url)).toList());
                    return findRunning(
                            group,
                            known,
                            next + 1,
                            ends,
                            serves && runningEnd == null ? host : runningEnd);
                });
    }

    public static <T extends @Nullable Object> CompletableFuture<List<T>> all(
            List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(none -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Keeps the refusal of a later step from hiding the effect of an earlier one. */
    static CompletableFuture<Void> withEffect(CompletableFuture<?> steps) {
        return steps.thenAccept(done -> {})
                .exceptionally(thrown -> {
                    Throwable failure = RetryLoop.unwrap(thrown);
                    throw failure instanceof RaftException raft
                            ? RaftExceptions.of(
                                    raft.reason(),
                                    String.valueOf(raft.getMessage()),
                                    true,
                                    raft.getCause())
                            : new CompletionException(failure);
                });
    }

    static RaftException invalid(long group, String why) {
        return RaftExceptions.of(FailureReason.INVALID, "group " + group + " " + why);
    }
}
