package io.jangada.playground.scene;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.ClusterSettings;
import io.jangada.playground.cluster.SimulatedCluster;

import java.util.List;

/** A guided run: a cluster, the actions that play it, and the narration at chosen moments. */
public record GuidedScene(
        String id,
        String title,
        ClusterSettings settings,
        SimulatedCluster.Preset preset,
        List<Action> actions,
        List<Step> steps) {

    /** The narration of the state at one microsecond. */
    public record Step(long at, String title, String text) {}
}
