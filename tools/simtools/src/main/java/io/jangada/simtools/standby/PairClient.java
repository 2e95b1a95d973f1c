package io.jangada.simtools.standby;

import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.sim.chance.Choice;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.state.StandbyState;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that is never told of a promotion: it writes to both clusters, and resumes its watch at
 * either (SW5).
 */
final class PairClient {
    private static final long PAUSE_NANOS_MAX = ClusterPair.SECOND_NANOS / 2;

    private final ClusterPair pair;
    private final Choice choice;
    private final Map<Key, KeyValue> cache = new TreeMap<>();

    /** The revision of the cache. */
    private long revision = 1;

    PairClient(ClusterPair pair, int number) {
        this.pair = pair;
        choice = pair.run.choice("client", number);
    }

    void scheduleRequest() {
        pair.after(choice.between(1, PAUSE_NANOS_MAX), this::sendRequest);
    }

    private void sendRequest() {
        if (!pair.hasClients) {
            return;
        }
        scheduleRequest();
        PairedCluster cluster = pair.clusters.get(choice.below(2));
        StandbyMember member = cluster.drawMember();
        if (member != null) {
            member.execute(
                    choice.happens(0.25)
                            ? () -> resumeWatch(cluster, member)
                            : () -> write(member));
        }
    }

    private void write(StandbyMember member) {
        if (!member.hasSource() || member.machine.isStandby()) {
            new SourceWriter(member.machine::store, each -> send(member.agents(), each), choice, "")
                    .change(0.015);
        }
    }

    private void send(MemberAgents member, SourceRequest request) {
        var reply =
                choice.happens(0.5)
                        ? member.serve(Caller.MEMBER, request)
                        : member.serveAsOwn(Caller.MEMBER, request);
        var _ =
                reply.thenAccept(outcome -> {
                    if (outcome instanceof Forwarded.Answered(Result.PutResult put, _, _)) {
                        pair.oracle.acknowledged.add(put.revision());
                    }
                });
    }

    private void resumeWatch(PairedCluster cluster, StandbyMember member) {
        StandbyState state = member.machine.state();
        Store store = member.machine.store();
        if (state.fence().isRaised()
                || (member.hasSource() && !state.hasCopy())
                || store.revision() < revision) {
            return;
        }
        Contents now = Contents.of(member.database);
        ResumedWatch watch = new ResumedWatch(() -> store, revision + 1).end();
        for (Event event : watch.events()) {
            KeyValue next = event.kv();
            var _ = next.isTombstone() ? cache.remove(next.key()) : cache.put(next.key(), next);
        }
        boolean mayResume = now.includes(revision) && store.compactRevision() <= revision;
        cluster.require(
                watch.isCompacted()
                        ? !mayResume
                        : now.includes(revision) && now.keys().equals(List.copyOf(cache.values())),
                "SW5",
                "a watch resumed after revision %d is %s, but %s has %s",
                revision,
                watch.isCompacted() ? "compacted" : "at " + cache.values(),
                cluster,
                now);
        if (now.histories().all().stream()
                .anyMatch(history -> history.firstRevision() > revision)) {
            pair.run.count(
                    watch.isCompacted()
                            ? "watch compacted across a promotion"
                            : "watch resumed across a promotion");
        }
        cache.clear();
        now.keys().forEach(kv -> cache.put(kv.key(), kv));
        revision = now.revision();
    }
}
