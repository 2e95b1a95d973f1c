package io.jangada.embedded;

import io.jangada.embedded.HostRequest.Response;
import io.jangada.embedded.HostRequest.Step;
import io.jangada.embedded.internal.group.CatalogEntry;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.node.Chance;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Gives one host a working voter, and then removes the member on another. It runs beside a replica
 * of the group, takes its progress from the membership and the target's catalog, and never blocks.
 *
 * @param own the catalog entry of {@code node}
 * @param from the source's URL; empty to only add a replica
 */
record ReplicaMove(HostCalls calls, RaftNode<?> node, CatalogEntry own, String from, String to) {
    private static final long NONE = 0;

    /**
     * The membership is read first: a member that it lists was started before the target responds.
     */
    CompletableFuture<Void> run() {
        return node.awaitReady(node.requestTimeout())
                .thenCompose(ready -> {
                    Members members = node.node().members();
                    return calls.describe(to, own.group())
                            .thenCompose(target -> run(members, target));
                });
    }

    private CompletableFuture<Void> run(Members members, Response target) {
        Addresses addresses = Membership.addressesOf(members);
        long source = memberAt(addresses, from);
        long listed = memberAt(addresses, to);
        CatalogEntry entry = target.entry();
        if (entry.hasReplica() && entry.hasRecord() && !entry.isOf(own.record().clusterId())) {
            throw invalid(
                    "has a namesake with another history on host %s; call deleteGroup there first",
                    to);
        }
        if (!from.isEmpty() && source == NONE && listed == NONE) {
            throw invalid("has no replica on host %s", from);
        }
        if (source != NONE
                && listed != NONE
                && members.isVoter(new ServerId(listed))
                && entry.replaces() != source) {
            throw invalid("already has a replica on host %s", to);
        }
        ServerId present = entry.record().memberId();
        // A target that is not listed may be about to become a voter through another move.
        boolean usable = target.running() && !node.node().isRemoved(present);
        CompletableFuture<Long> started =
                remove(usable && listed == present.value() ? NONE : listed)
                        .thenCompose(none ->
                                usable ? adopt(entry, source) : startReplica(entry, source));
        return GroupCoordinator.withEffect(
                started.thenCompose(id -> node.addMember(id, PeerUrls.toAddress(to)))
                        .thenCompose(added -> handOver(source))
                        .thenCompose(none -> remove(source))
                        .thenCompose(none -> deleteSource(source)));
    }

    /** Returns the id of the member at {@code url}, or 0. */
    static long memberAt(Addresses members, String url) {
        return members.urls().entrySet().stream()
                .filter(member -> member.getValue().contains(url))
                .mapToLong(member -> member.getKey().value())
                .findFirst()
                .orElse(NONE);
    }

    /** The target's entry must name the source, or this move could not be repeated. */
    private CompletableFuture<Long> adopt(CatalogEntry target, long source) {
        long id = target.record().memberId().value();
        return source == NONE || target.replaces() == source
                ? CompletableFuture.completedFuture(id)
                : calls.call(to, Step.ADOPT, target.withReplaces(source)).thenApply(adopted -> id);
    }

    /** The id is random, because no host knows all the ids that were ever proposed. */
    private CompletableFuture<Long> startReplica(CatalogEntry previous, long source) {
        // Below 2^53, so that it survives JSON, and above those of the founders.
        long id = (Chance.system().bits() >>> 12) + RaftNodeBuilder.MEMBERS_MAX + 1;
        ClusterRecord group = own.record();
        ClusterRecord record =
                ClusterRecord.of(
                        group.name(),
                        group.clusterId(),
                        new ServerId(id),
                        group.initialCluster(),
                        ClusterRecord.Mode.JOINED,
                        Membership.addressesOf(node.node().members()));
        CatalogEntry wanted = CatalogEntry.wanted(own.group(), previous.key(), source, record);
        return calls.call(to, Step.REMOVE, previous)
                .thenCompose(removed -> calls.call(to, Step.RESERVE, wanted))
                .thenCompose(reserved -> calls.call(to, Step.START, wanted))
                .thenApply(started -> id);
    }

    /** A leader can also remove itself, so a failure costs only a pause. */
    private CompletableFuture<?> handOver(long source) {
        return node.status().leader().equals(OptionalLong.of(source))
                ? node.transferLeadership().exceptionally(failure -> source)
                : CompletableFuture.completedFuture(source);
    }

    private CompletableFuture<?> remove(long member) {
        return member == NONE
                ? CompletableFuture.completedFuture(member)
                : node.removeMember(member);
    }

    /** A source that does not respond learns of its removal from its peers when it returns. */
    private CompletableFuture<?> deleteSource(long source) {
        if (from.isEmpty()) {
            return CompletableFuture.completedFuture(source);
        }
        return calls.describeIfReachable(from, own.group())
                .thenCompose(found -> {
                    CatalogEntry entry = found.entry();
                    ServerId id = entry.record().memberId();
                    boolean removed =
                            entry.hasRecord()
                                    ? entry.isOf(own.record().clusterId())
                                            && (id.value() == source || node.node().isRemoved(id))
                                    : entry.hasReplica() && source != NONE;
                    return removed
                            ? calls.call(from, Step.REMOVE, entry).exceptionally(failure -> found)
                            : CompletableFuture.completedFuture(found);
                });
    }

    private RaftException invalid(String why, String host) {
        return GroupCoordinator.invalid(own.group(), why.replace("%s", PeerUrls.toAddress(host)));
    }
}
