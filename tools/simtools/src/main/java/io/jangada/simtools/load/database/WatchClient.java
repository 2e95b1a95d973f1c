package io.jangada.simtools.load.database;

import io.jangada.kv.KeyRange;
import io.jangada.kv.Result;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.DatabaseCase;

import org.jspecify.annotations.Nullable;

/**
 * A client that watches a span on one member, sometimes reads slowly, and resumes on another member
 * when its member restarts or at a random time. Now and then it starts a new watch in the past or
 * the future.
 */
final class WatchClient {
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1000 * MILLISECOND;

    private record Stream(
            CheckedReplica replica, SimWatchThread dispatcher, CheckedWatch watch, long closesAt) {}

    private final DatabaseLoad load;
    private final Cluster<Result> cluster;
    private final Choice choice;
    private final RequestGenerator requests;
    private KeyRange keyRange = KeyRange.ALL;
    private long revision;
    private int member;
    private @Nullable Stream stream;

    WatchClient(DatabaseLoad load, Cluster<Result> cluster, int number) {
        this.load = load;
        this.cluster = cluster;
        this.choice = cluster.choice("watch client", number);
        this.requests = new RequestGenerator(choice, load.log, load.size);
    }

    void start() {
        chooseNewWatch();
        poll();
    }

    private void chooseNewWatch() {
        keyRange = choice.happens(0.3) ? KeyRange.ALL : requests.keyRange();
        revision = requests.revision();
        member = choice.below(cluster.members());
    }

    /** Visits the member, as a keep-alive would, to open the stream or to learn that it broke. */
    private void poll() {
        if (load.isStopped()) {
            return;
        }
        cluster.readLocal(
                member,
                machine -> visit(CheckedReplica.of(machine)),
                answer -> {
                    if (!(answer instanceof Answer.Got<Boolean>(var healthy) && healthy)) {
                        reconnect();
                    }
                    long pause = stream == null ? 200 * MILLISECOND : 2 * SECOND;
                    cluster.after(choice.between(pause / 10, pause), this::poll);
                });
    }

    /** Returns whether the stream stays open. */
    private boolean visit(CheckedReplica replica) {
        Stream current = stream;
        if (current == null) {
            return open(replica);
        }
        CheckedWatch watch = current.watch();
        if (!current.replica().equals(replica)
                || watch.isCancelled()
                || cluster.now() >= current.closesAt()) {
            return false;
        }
        if (choice.happens(0.3)) {
            current.dispatcher().requestProgress(watch);
        }
        if (watch.isPaused() && choice.happens(0.7)) {
            watch.unpause();
            current.dispatcher().resume(watch);
        }
        return true;
    }

    private boolean open(CheckedReplica replica) {
        if (!replica.authorizeWatch(requests.caller(), keyRange)) {
            return false;
        }
        double slowness = choice.happens(0.3) ? 0.3 : 0;
        CheckedWatch watch =
                new CheckedWatch(
                        () -> replica.model().store(),
                        load.reporter,
                        keyRange,
                        revision,
                        () -> !choice.happens(slowness));
        long closesAt = cluster.now() + choice.spread(300 * MILLISECOND, 30 * SECOND);
        SimWatchThread dispatcher = replica.dispatcher(cluster);
        dispatcher.add(watch);
        stream = new Stream(replica, dispatcher, watch, closesAt);
        return true;
    }

    private void reconnect() {
        Stream closed = stream;
        stream = null;
        int previous = member;
        member = choice.below(cluster.members());
        if (closed == null) {
            return;
        }
        closed.dispatcher().remove(closed.watch());
        revision = closed.watch().resumeRevision();
        if (choice.happens(0.3)) {
            chooseNewWatch();
        } else if (member != previous) {
            load.reporter.count(DatabaseCase.WATCH_RESUMED_ON_ANOTHER_MEMBER);
        }
    }
}
