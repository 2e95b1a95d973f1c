package io.jangada.playground.scene;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.ClusterSettings;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.playground.timeline.PlaybackTimeline;
import io.jangada.playground.timeline.TimelineBuilder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Everything that determines a run, which is what a link carries. The constructor throws {@link
 * IllegalArgumentException} if a limit is exceeded.
 *
 * @param scene a guided scene, whose settings then replace {@code settings}; or null
 * @param actions the user's actions in order of time. The first one ends the scene's script.
 */
public record Run(@Nullable GuidedScene scene, ClusterSettings settings, List<Action> actions) {
    /** Rises whenever an existing link would start to give a different run. */
    public static final int VERSION = 2;

    /** The length of a run. */
    public static final long LENGTH_MICROS = 60_000_000;

    /** The length of one {@link #window}. */
    public static final long WINDOW_MICROS = 1_000_000;

    /** The most actions of the user in one run. */
    public static final int ACTIONS_MAX = 500;

    public Run {
        if (actions.size() > ACTIONS_MAX) {
            throw new IllegalArgumentException(
                    "a run has at most %d actions, but this one has %d"
                            .formatted(ACTIONS_MAX, actions.size()));
        }
        long previous = 0;
        for (Action action : actions) {
            if (action.at() < previous || action.at() >= LENGTH_MICROS) {
                throw new IllegalArgumentException(
                        "actions must be in order of time and within the run, but one is at "
                                + action.at()
                                + " µs");
            }
            if (action.type() == Action.Type.FIX_TIMEOUT
                    || action.type() == Action.Type.END_SCRIPT) {
                throw new IllegalArgumentException("only a scene may use " + action.type());
            }
            previous = action.at();
        }
        actions = List.copyOf(actions);
    }

    /** Simulates the run from its start, and returns the window that begins at {@code from}. */
    public PlaybackTimeline window(long from) {
        if (from < 0 || from >= LENGTH_MICROS) {
            throw new IllegalArgumentException(
                    "a run lasts %d µs, so it has no position %d".formatted(LENGTH_MICROS, from));
        }
        long until = from + WINDOW_MICROS;
        TimelineBuilder timeline = new TimelineBuilder(from, until);
        SimulatedCluster cluster =
                scene == null
                        ? new SimulatedCluster(settings, SimulatedCluster.Preset.NONE, timeline)
                        : new SimulatedCluster(scene.settings(), scene.preset(), timeline);
        List<Action> all = allActions();
        all.stream().filter(action -> action.at() < from).forEach(cluster::apply);
        cluster.advanceTo(from);
        cluster.requireFrame();
        all.stream().filter(action -> timeline.contains(action.at())).forEach(cluster::apply);
        cluster.advanceTo(until - 1);
        return cluster.finish();
    }

    private List<Action> allActions() {
        long fork = actions.isEmpty() ? LENGTH_MICROS : actions.getFirst().at();
        List<Action> all = new ArrayList<>();
        if (scene != null) {
            scene.actions().stream().filter(action -> action.at() <= fork).forEach(all::add);
        }
        all.add(new Action(scene == null ? 0 : fork, Action.Type.END_SCRIPT, 0));
        all.addAll(actions);
        return all;
    }
}
