package io.jangada.playground.cluster;

import io.jangada.playground.timeline.Narrator;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.playground.timeline.TimelineEvent;
import io.jangada.raft.Settings;
import io.jangada.sim.internal.check.InvariantOracle;

/** What the servers of one run share: the clock, the network, the oracle and the event log. */
final class Environment {
    final ClusterSettings settings;
    final Settings coreSettings;
    final SimulatedNetwork network;
    final InvariantOracle oracle;
    final Narrator narrator;
    private final TimelineBuilder timeline;

    long nowMicros;

    /** Whether anything that the page shows has happened since the last frame. */
    boolean changed;

    Environment(
            ClusterSettings settings,
            Settings coreSettings,
            InvariantOracle oracle,
            TimelineBuilder timeline) {
        this.settings = settings;
        this.coreSettings = coreSettings;
        this.oracle = oracle;
        this.timeline = timeline;
        this.network = new SimulatedNetwork(settings, timeline);
        this.narrator = new Narrator(timeline, false);
    }

    void log(TimelineEvent.Tone tone, String text) {
        changed = true;
        timeline.add(new TimelineEvent(nowMicros, tone, text));
    }
}
