package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.group.HostRequest.Response;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds a host whose replica can carry out a move. It asks the known hosts in turn, and those that
 * they name. It never blocks, and is used once.
 */
final class ReplicaSearch {
    private final HostCalls calls;
    private final long group;
    private final List<String> known;
    private final List<String> ends;

    /** One end of the move. Its replica may be outside the group. */
    private @Nullable String endWithLeader;

    /** Its replica may be stale, or in an election. */
    private @Nullable String withoutLeader;

    /**
     * @param known the hosts to begin with, to which the search adds
     */
    ReplicaSearch(HostCalls calls, long group, List<String> known, List<String> ends) {
        this.calls = calls;
        this.group = group;
        this.known = known;
        this.ends = ends;
    }

    CompletableFuture<String> run() {
        return ask(0);
    }

    private CompletableFuture<String> ask(int next) {
        if (next == known.size()) {
            String fallback = endWithLeader != null ? endWithLeader : withoutLeader;
            if (fallback == null) {
                throw GroupCoordinator.invalid(
                        group,
                        "is unknown or not running on the hosts "
                                + PeerUrls.toAddresses(known)
                                + "; call a host on which it runs");
            }
            return CompletableFuture.completedFuture(fallback);
        }
        String host = known.get(next);
        return calls.describeIfReachable(host, group)
                .thenCompose(found ->
                        accepts(host, found)
                                ? CompletableFuture.completedFuture(host)
                                : ask(next + 1));
    }

    private boolean accepts(String host, Response found) {
        List<String> members = found.entry().hosts();
        if (found.running() && members.contains(host)) {
            // The only member is taken at once, or the search could reach a group that it was
            // forced out of.
            if (members.size() == 1 || (found.hasLeader() && !ends.contains(host))) {
                return true;
            }
            if (found.hasLeader() && endWithLeader == null) {
                endWithLeader = host;
            } else if (withoutLeader == null || ends.contains(withoutLeader)) {
                withoutLeader = host;
            }
        }
        known.addAll(members.stream().filter(url -> !known.contains(url)).toList());
        return false;
    }
}
