package io.jangada.embedded.internal.group;

import io.jangada.embedded.RaftNode;
import io.jangada.embedded.internal.host.RetryLoop;
import io.jangada.embedded.internal.member.Memberships;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.node.internal.sharedlog.LostWrites;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks the other hosts of a group in turn to re-admit a replica with {@link LostWrites}. Any other
 * refused directory waits for the operator, because a better copy may exist. Thread-safe.
 */
final class ReplicaReadmissions {
    private static final int REQUESTS_MAX = 32;

    /** A replica reports every so many failed requests. The first ones may precede its hello. */
    private static final int ATTEMPTS_PER_WARNING = 30;

    private final HostStorage storage;
    private final HostCalls calls;
    private final ReplicaOpener<?> opener;
    private final Executor executor;
    private final TaskWindow window;

    /**
     * @param executor may wait for the disk
     */
    ReplicaReadmissions(
            HostStorage storage, HostCalls calls, ReplicaOpener<?> opener, Executor executor) {
        this.storage = storage;
        this.calls = calls;
        this.opener = opener;
        this.executor = executor;
        this.window = new TaskWindow(REQUESTS_MAX, executor);
    }

    /** The asked host's side. A late request must not re-admit a member of a namesake. */
    CompletableFuture<Void> grant(RaftNode<?> node, CatalogEntry own, CatalogEntry refused) {
        if (!own.isOf(refused.record().clusterId())) {
            throw GroupCoordinator.invalid(own.group(), "has another history on this host");
        }
        long member = refused.record().memberId().value();
        String event =
                "re-admitted member %d, which may have lost writes to damage in its host's shared log"
                        .formatted(member);
        return node.readmitMember(member)
                .thenAccept(members -> opener.log(own.group()).log(Level.WARNING, event));
    }

    void onOpened(long group, RaftNode<?> node) {
        if (!storage.files().hasMemberFile(group, LostWrites.FILE)) {
            if (RunningMember.of(node).isRefused()) {
                opener.log(group).log(
                        Level.WARNING, String.valueOf(RunningMember.of(node).stopReason()));
            }
            return;
        }
        if (RunningMember.of(node).isRefused()) {
            String reason =
                    "damage in the shared log may have cost this replica acknowledged writes; the"
                        + " other voters re-admit it automatically once they are a running"
                        + " majority. Only if they never can be, call forceNewGroup on the replica"
                        + " with the newest data";
            RunningMember.of(node).explainRefusal(reason);
            opener.log(group).log(Level.WARNING, reason);
        }
        askLater(group, node, 1);
    }

    private void askLater(long group, RaftNode<?> node, int attempt) {
        var unused =
                opener.environment()
                        .timer()
                        .schedule(
                                () -> executor.execute(() -> askUnlessDone(group, node, attempt)),
                                opener.settings().electionTimeout().toNanos(),
                                TimeUnit.NANOSECONDS);
    }

    private void askUnlessDone(long group, RaftNode<?> node, int attempt) {
        if (RunningMember.of(node).hasStopped()) {
            return;
        }
        if (!RunningMember.of(node).isRefused()) {
            finish(group, node);
            return;
        }
        CatalogEntry entry = storage.catalog().get(group);
        // The catalog may know of a change that the log has lost, and the reverse.
        List<String> peers =
                Stream.of(entry, entry.withMembers(Memberships.addressesOf(node.node().members())))
                        .flatMap(each -> each.hosts().stream())
                        .filter(host -> !host.equals(opener.settings().url()))
                        .distinct()
                        .toList();
        if (peers.isEmpty()) {
            return;
        }
        String peer = peers.get(attempt % peers.size());
        var unused =
                window.run(() ->
                                calls.call(peer, HostRequest.Step.READMIT, entry)
                                        .thenAccept(response -> {}))
                        .whenComplete((none, failure) -> {
                            if (failure != null && attempt % ATTEMPTS_PER_WARNING == 0) {
                                opener.log(group).log(
                                        Level.WARNING,
                                        "is not re-admitted yet: "
                                                + RetryLoop.unwrap(failure).getMessage());
                            }
                            askLater(group, node, attempt + 1);
                        });
    }

    private void finish(long group, RaftNode<?> node) {
        RunningMember.of(node).explainRefusal(null);
        try {
            storage.files().deleteMemberFile(group, LostWrites.FILE);
        } catch (IOException failure) {
            opener.log(group).log(Level.WARNING, "cannot delete " + LostWrites.FILE, failure);
        }
    }
}
