package io.jangada.simtools.switchover;

import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.store.Store;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.standby.state.StandbyState;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that is never told of a promotion: it writes to both clusters, and resumes its watch at
 * either (SW5).
 */
final class PairClient {
    private static final int KEYS = 6;
    private static final int LEASES = 3;
    private static final long PAUSE_NANOS_MAX = ClusterPair.SECOND_NANOS / 2;

    private final ClusterPair pair;
    private final int number;
    private final Choice choice;
    private final Map<Key, KeyValue> cache = new TreeMap<>();

    /** The revision of the cache. */
    private long revision = 1;

    private long requests;

    PairClient(ClusterPair pair, int number) {
        this.pair = pair;
        this.number = number;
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
        PairedMember member = pair.clusters.get(choice.below(2)).drawMember();
        if (member != null) {
            member.execute(choice.happens(0.25) ? () -> resumeWatch(member) : () -> write(member));
        }
    }

    /** Passes the server's gate by, as a request does that was admitted a moment earlier. */
    private void write(PairedMember member) {
        if (member.hasSource() && !member.machine.isStandby()) {
            return;
        }
        var _ =
                member.propose(drawCommand(member))
                        .thenAccept(outcome -> {
                            if (outcome instanceof Outcome.Applied<Result> applied
                                    && applied.result() instanceof Result.PutResult put) {
                                pair.oracle.onAcknowledged(put.revision());
                            }
                        });
    }

    private Bytes drawCommand(PairedMember member) {
        Key key = Key.of("k" + choice.below(KEYS));
        Value value = Value.of(number + "-" + requests++);
        if (choice.happens(0.05)) {
            String user = "user" + number;
            return Commands.encode(
                    choice.happens(0.5)
                            ? new AuthCommand.AddUser(user, "hash" + requests)
                            : new AuthCommand.DeleteUser(user));
        }
        long lease = 1L + choice.below(LEASES);
        Command command =
                switch (choice.below(16)) {
                    case 0, 1 -> DeleteRange.of(KeyRange.of(key));
                    case 2, 3 -> new LeaseGrant(lease, choice.between(5, 600));
                    case 4 -> new LeaseRevoke(lease, 0);
                    case 5, 6 -> new Put(key, value, lease, false, false, false);
                    case 7 ->
                            choice.happens(0.2)
                                    ? new Compact(member.machine.store().revision())
                                    : Put.of(key, value);
                    default -> Put.of(key, value);
                };
        return Commands.encode(command, Long.MAX_VALUE);
    }

    private void resumeWatch(PairedMember member) {
        StandbyState state = member.machine.state();
        Store store = member.machine.store();
        if (state.fence().isRaised()
                || (member.hasSource() && !state.hasCopy())
                || store.revision() < revision) {
            return;
        }
        Contents now = Contents.of(member.machine);
        ResumedWatch watch = new ResumedWatch(() -> store, revision + 1).end();
        for (Event event : watch.events()) {
            KeyValue next = event.kv();
            var _ = next.isTombstone() ? cache.remove(next.key()) : cache.put(next.key(), next);
        }
        boolean mayResume = now.includes(revision) && store.compactRevision() <= revision;
        pair.oracle.require(
                watch.isCompacted()
                        ? !mayResume
                        : now.includes(revision) && now.keys().equals(List.copyOf(cache.values())),
                "SW5",
                () ->
                        "a watch resumed after revision %d is %s, but %s has %s"
                                .formatted(
                                        revision,
                                        watch.isCompacted() ? "compacted" : "at " + cache.values(),
                                        member.cluster,
                                        now));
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
