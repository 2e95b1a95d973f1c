package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.group.HostRequest.Step;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.member.Memberships;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.embedded.internal.membership.MembershipChange;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.transport.Addresses;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Gives one host a working voter, and then removes the member on another, as a {@link MovePlan}
 * allows. It runs beside a replica of the group, takes its progress from the membership, and never
 * blocks.
 *
 * @param own the catalog entry of {@code node}
 * @param from the source's URL; empty to only add a replica
 */
public record ReplicaMove(
        HostCalls calls, RunningMember<?> node, CatalogEntry own, String from, String to) {
    /**
     * The membership is read first: a voter that it lists was started before the target responds.
     */
    public CompletableFuture<Void> run() {
        return awaitReady().thenCompose(ready -> begin(node.node().members()));
    }

    private CompletableFuture<Void> awaitReady() {
        return node.facade().awaitReady(node.requestTimeout());
    }

    private CompletableFuture<Void> begin(Members members) {
        MovePlan plan = new MovePlan(own.group(), members, from, to);
        plan.requirePossible();
        return calls.describe(to, own.group()).thenCompose(target -> run(plan, target));
    }

    /**
     * Like {@link #run}, with the first of the targets in {@code to} that fits. A group without a
     * member on {@code from} stays as it is. If that host is the target, it gets a working voter.
     */
    CompletableFuture<Void> relocate() {
        return awaitReady()
                .thenCompose(ready -> {
                    Members members = node.node().members();
                    if (MovePlan.memberAt(members, from) == null) {
                        return deleteRemoved(from, null).thenAccept(deleted -> {});
                    }
                    if (to.equals(from)) {
                        return new ReplicaMove(calls, node, own, "", to).begin(members);
                    }
                    String target =
                            MovePlan.chooseTarget(
                                    own.group(), members, from, List.of(to.split(" ", -1)));
                    return new ReplicaMove(calls, node, own, from, target).begin(members);
                });
    }

    private CompletableFuture<Void> run(MovePlan plan, Response target) {
        CatalogEntry entry = target.entry();
        if (entry.hasReplica() && entry.hasRecord() && !entry.isOf(own.record().clusterId())) {
            throw GroupCoordinator.invalid(
                    own.group(),
                    "has a namesake with another history on host %s; call deleteGroup there first"
                            .formatted(PeerUrls.toAddress(to)));
        }
        ServerId present = entry.record().memberId();
        if (target.running() && present.equals(plan.listed())) {
            if (!plan.isComplete()) {
                requireFit(target.codec());
            }
            return GroupCoordinator.withEffect(finish(plan, present));
        }
        MembershipChange.Join join =
                plan.newJoin(calls.gate().environment().clock().newChance()::bits);
        ServerId id = join.id();
        CatalogEntry wanted = CatalogEntry.wanted(own.group(), entry.key(), recordOf(id, plan));
        return calls.call(to, Step.CHECK, wanted)
                .thenAccept(checked -> requireFit(checked.codec()))
                .thenCompose(checked ->
                        node.changeIf(join, current -> plan.requireJoinable(id, current)))
                .thenCompose(joined ->
                        GroupCoordinator.withEffect(
                                start(plan, entry, wanted)
                                        .thenCompose(started -> finish(plan, id))));
    }

    private void requireFit(CodecSupport target) {
        CodecFit.require(own.group(), node, calls.settings().url(), to, target);
    }

    /** Returns the id of the member at {@code url}, or 0. */
    public static long memberAt(Addresses members, String url) {
        return members.urls().entrySet().stream()
                .filter(member -> member.getValue().contains(url))
                .mapToLong(member -> member.getKey().value())
                .findFirst()
                .orElse(0);
    }

    private ClusterRecord recordOf(ServerId target, MovePlan plan) {
        ClusterRecord group = own.record();
        Addresses peers = Memberships.addressesOf(plan.seen());
        ServerId replaced = plan.listed();
        return ClusterRecord.of(
                group.name(),
                group.clusterId(),
                target,
                group.initialCluster(),
                ClusterRecord.Mode.JOINED,
                replaced == null ? peers : peers.with(replaced, List.of()));
    }

    /**
     * The group lists {@code wanted} at the target's address by now, so {@code previous} is no
     * member.
     */
    private CompletableFuture<Response> start(
            MovePlan plan, CatalogEntry previous, CatalogEntry wanted) {
        return calls.call(to, Step.REMOVE, previous)
                .thenCompose(removed -> calls.call(to, Step.RESERVE, wanted))
                .thenCompose(reserved -> calls.call(to, Step.START, wanted))
                .exceptionallyCompose(failure ->
                        revoke(wanted.record().memberId(), plan::requireRevocable)
                                .thenCompose(revoked -> CompletableFuture.failedFuture(failure)));
    }

    /** If this fails too, the learner stays until the move is repeated. */
    private CompletableFuture<Boolean> revoke(
            ServerId target, BiConsumer<ServerId, Members> precondition) {
        return node.changeIf(
                        new MembershipChange.Remove(target),
                        current -> precondition.accept(target, current))
                .thenCompose(removed -> deleteRemoved(to, target))
                .handle((deleted, failure) -> failure == null);
    }

    private CompletableFuture<?> finish(MovePlan plan, ServerId target) {
        CompletableFuture<?> promoted = node.facade().promoteLearner(target.value());
        ServerId source = plan.source();
        if (source == null) {
            return from.isEmpty()
                    ? promoted
                    : promoted.thenCompose(voter -> deleteRemoved(from, null));
        }
        return promoted.thenCompose(voter -> handOver(source.value()))
                .thenCompose(none ->
                        node.changeIf(
                                new MembershipChange.Remove(source),
                                current -> plan.requireVoter(target, current)))
                .thenCompose(removed -> deleteRemoved(from, source));
    }

    /** A leader can also remove itself, so a failure costs only a pause. */
    private CompletableFuture<?> handOver(long source) {
        return node.facade().status().leader().equals(OptionalLong.of(source))
                ? node.facade().transferLeadership().exceptionally(failure -> source)
                : CompletableFuture.completedFuture(source);
    }

    /**
     * A host that does not respond learns of the removal from its peers when it returns.
     *
     * @param member null unless this move has removed it
     */
    private CompletableFuture<?> deleteRemoved(String host, @Nullable ServerId member) {
        return calls.describeIfReachable(host, own.group())
                .thenCompose(found -> {
                    CatalogEntry entry = found.entry();
                    ServerId id = entry.record().memberId();
                    boolean removed =
                            entry.hasRecord()
                                    ? entry.isOf(own.record().clusterId())
                                            && (id.equals(member) || node.node().isRemoved(id))
                                    : entry.hasReplica() && member != null;
                    HostRequest removal =
                            new HostRequest(
                                    Step.REMOVE,
                                    calls.settings().url(),
                                    host,
                                    entry,
                                    member == null ? host : "",
                                    "");
                    return removed
                            ? calls.call(removal).exceptionally(failure -> found)
                            : CompletableFuture.completedFuture(found);
                });
    }
}
