package io.jangada.playground.scene;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.ClusterSettings;
import io.jangada.playground.cluster.Envelope;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.playground.timeline.ServerView;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.raft.Standing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Plays a scene's script on a cluster, and records it as plain timed actions. A script waits for
 * conditions, so it names no times or message ids that a change of the core would invalidate.
 */
final class Director {
    /** The election timeout of a server that should campaign, in milliseconds. */
    static final int EARLY = 160;

    /** The election timeout of a server that should not. */
    static final int LATE = 295;

    private static final long DROP_AFTER_MICROS = 6_000;
    private static final long LENGTH_MAX_MICROS = 5_000_000;

    private final ClusterSettings settings;
    private final SimulatedCluster.Preset preset;
    private final SimulatedCluster cluster;
    private final List<Action> actions = new ArrayList<>();
    private final List<GuidedScene.Step> steps = new ArrayList<>();
    private Predicate<Envelope> dropped = _ -> false;

    Director(SimulatedCluster.Preset preset) {
        this.settings = new ClusterSettings(1, preset.timeoutsMillis().size(), 8, 0);
        this.preset = preset;
        this.cluster = new SimulatedCluster(settings, preset, new TimelineBuilder(0, 0));
    }

    /** Returns a director of five empty servers, at the moment when S1 leads and all is quiet. */
    static Director withLeader() {
        Director director =
                new Director(new SimulatedCluster.Preset(64, firstIsEarly(5), List.of()));
        director.awaitCommit(1, 1, 2, 3, 4, 5);
        director.fixTimeout(1, LATE);
        return director;
    }

    static List<Integer> firstIsEarly(int servers) {
        List<Integer> timeouts = new ArrayList<>(Collections.nCopies(servers, LATE));
        timeouts.set(0, EARLY);
        return List.copyOf(timeouts);
    }

    ServerView server(int number) {
        return cluster.server(number);
    }

    void act(Action.Type type, long target) {
        record(new Action(cluster.now(), type, target));
    }

    void fixTimeout(int server, int millis) {
        record(new Action(cluster.now(), Action.Type.FIX_TIMEOUT, server, millis));
    }

    /** Drops the matching messages from now on, each about halfway. */
    void dropMatching(Predicate<Envelope> messages) {
        dropped = messages;
    }

    void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            advance(Long.MAX_VALUE);
        }
    }

    void awaitRole(int number, Standing role) {
        await(() -> server(number).role() == role);
    }

    void awaitCommit(long index, int... numbers) {
        for (int number : numbers) {
            await(() -> server(number).log().commit() >= index);
        }
    }

    void pass(int millis) {
        long end = cluster.now() + millis * 1_000L;
        while (cluster.now() < end) {
            advance(end);
        }
    }

    /**
     * Narrates the current state. The script continues a moment later, so the step shows just that.
     */
    void narrate(String title, String text) {
        steps.add(new GuidedScene.Step(cluster.now(), title, text));
        pass(1);
    }

    GuidedScene finish(String id, String title) {
        act(Action.Type.END_SCRIPT, 0);
        return new GuidedScene(
                id, title, settings, preset, List.copyOf(actions), List.copyOf(steps));
    }

    private void advance(long limit) {
        long next = Math.min(limit, cluster.nextEventAt());
        for (Envelope message : doomed()) {
            next = Math.min(next, Math.max(cluster.now(), message.sentAt() + DROP_AFTER_MICROS));
        }
        if (next > LENGTH_MAX_MICROS) {
            throw new IllegalStateException("the scene is stuck after " + steps);
        }
        cluster.advanceTo(next);
        for (Envelope message : doomed()) {
            if (message.sentAt() + DROP_AFTER_MICROS <= next) {
                act(Action.Type.DROP, message.id());
            }
        }
    }

    private List<Envelope> doomed() {
        return cluster.messagesInFlight().stream().filter(dropped).toList();
    }

    private void record(Action action) {
        actions.add(action);
        cluster.apply(action);
    }
}
