package io.jangada.playground.scene;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.Cluster;
import io.jangada.playground.cluster.ClusterSettings;

import java.util.List;

/** A guided run: a cluster, the actions that play it, and the narration at chosen moments. */
public record Scene(
        String id,
        String title,
        ClusterSettings settings,
        Cluster.Preset preset,
        List<Action> actions,
        List<Step> steps) {

    /** The narration of the state at one microsecond. */
    public record Step(long at, String title, String text) {}
}
