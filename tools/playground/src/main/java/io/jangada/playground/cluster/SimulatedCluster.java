package io.jangada.playground.cluster;

import io.jangada.playground.timeline.PlaybackTimeline;
import io.jangada.playground.timeline.ServerView;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.playground.timeline.TimelineEvent.Tone;
import io.jangada.playground.timeline.TimelineFrame;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.sim.internal.check.InvariantOracle;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * One run: servers, a network and a virtual clock in microseconds. The same settings and actions
 * always give the same run. It halts at the first violation of an invariant.
 */
public final class SimulatedCluster {
    /** The longest election timeout. The shortest is half of it. */
    public static final long ELECTION_TIMEOUT_MAX_MICROS = 300_000;

    private static final long HEARTBEAT_MICROS = 50_000;

    private final Environment environment;
    private final TimelineBuilder timeline;
    private final List<SimulatedServer> servers = new ArrayList<>();
    private final ActionHandler actions;

    /**
     * What a scene arranges before the clock starts.
     *
     * @param appendEntriesMax the most entries in one message
     * @param timeoutsMillis the fixed election timeout of each server; empty for random ones
     * @param logs the terms of each server's entries; empty for empty logs. Every server starts in
     *     the highest of these terms.
     */
    public record Preset(
            int appendEntriesMax, List<Integer> timeoutsMillis, List<List<Integer>> logs) {
        /** Empty logs and random timeouts. */
        public static final Preset NONE = new Preset(64, List.of(), List.of());
    }

    /** Starts the servers at time 0. The run reports to {@code timeline}. */
    public SimulatedCluster(ClusterSettings settings, Preset preset, TimelineBuilder timeline) {
        this.timeline = timeline;
        List<ServerId> ids =
                LongStream.rangeClosed(1, ClusterSettings.SERVERS_MAX)
                        .mapToObj(ServerId::new)
                        .toList();
        Members voters = Members.of(ids.subList(0, settings.servers()).toArray(ServerId[]::new));
        environment =
                new Environment(
                        settings, coreSettings(preset), new InvariantOracle(ids, voters), timeline);
        actions = new ActionHandler(environment, servers);
        voters.voters().forEach(id -> servers.add(new SimulatedServer(id, voters, environment)));
        preload(preset.logs());
        for (int i = 0; i < preset.timeoutsMillis().size(); i++) {
            servers.get(i).fixTimeout(preset.timeoutsMillis().get(i));
        }
        servers.forEach(SimulatedServer::start);
        environment.log(
                Tone.INFO,
                servers.size() == 1
                        ? "The server starts as a follower."
                        : "The servers start as followers.");
    }

    private static Settings coreSettings(Preset preset) {
        Settings defaults =
                Settings.of(
                        (int) (HEARTBEAT_MICROS / 1_000),
                        (int) (ELECTION_TIMEOUT_MAX_MICROS / 2_000));
        return new Settings(
                defaults.electionTimeoutMin(),
                defaults.heartbeat(),
                defaults.appendBytesMax(),
                preset.appendEntriesMax(),
                defaults.windowMessagesMax(),
                defaults.windowBytesMax(),
                defaults.uncommittedBytesMax(),
                defaults.readsMax(),
                defaults.heldMessagesMax());
    }

    private void preload(List<List<Integer>> logs) {
        int term = logs.stream().flatMap(List::stream).max(Integer::compare).orElse(0);
        for (int i = 0; i < logs.size(); i++) {
            servers.get(i).preload(servers.get((i + 1) % servers.size()).id(), term, logs.get(i));
        }
        environment.network.clear();
    }

    /** Returns the current time. */
    public long now() {
        return environment.nowMicros;
    }

    /** Returns when something is next due, or {@link Long#MAX_VALUE} if nothing ever is. */
    public long nextEventAt() {
        if (isHalted()) {
            return Long.MAX_VALUE;
        }
        long next = environment.network.nextEventAt();
        for (SimulatedServer server : servers) {
            ServerProcess process = server.process();
            if (process != null) {
                next = Math.min(next, process.nextEventAt());
            }
        }
        return next;
    }

    /** Runs everything that is due up to and including {@code time}, which must not be past. */
    public void advanceTo(long time) {
        for (long next = nextEventAt(); next <= time; next = nextEventAt()) {
            moveClock(next);
            guard(this::runDueEvents);
        }
        moveClock(time);
    }

    /** Advances to the time of an action, and carries it out. */
    public void apply(Action action) {
        advanceTo(action.at());
        if (!isHalted()) {
            guard(() -> actions.handle(action));
        }
    }

    /** Makes the timeline get a frame for the current time, even if nothing happens at it. */
    public void requireFrame() {
        environment.changed = true;
    }

    /** Ends the run and returns its timeline. */
    public PlaybackTimeline finish() {
        moveClock(now() + 1);
        environment.network.finish();
        return timeline.build();
    }

    /** Returns the current state of the server with this number. */
    public ServerView server(int number) {
        return servers.get(number - 1).view();
    }

    /** Returns the messages in flight, oldest first. */
    public List<Envelope> messagesInFlight() {
        return environment.network.inFlight();
    }

    private boolean isHalted() {
        return environment.oracle.violation() != null;
    }

    /** Takes the frame of the current microsecond before leaving it, so that it has all events. */
    private void moveClock(long time) {
        if (time == now()) {
            return;
        }
        if (environment.changed && timeline.contains(now())) {
            timeline.add(
                    new TimelineFrame(
                            now(),
                            now(),
                            servers.stream().map(SimulatedServer::view).toList(),
                            environment.network.cutLinks(),
                            environment.oracle.safetyComparisons(),
                            environment.oracle.violation(),
                            null));
        }
        environment.changed = false;
        environment.nowMicros = time;
    }

    private void runDueEvents() {
        boolean ended = environment.network.advance(now(), this::deliver);
        environment.changed |= ended;
        for (SimulatedServer server : servers) {
            ServerProcess process = server.process();
            if (process != null) {
                process.advance();
            }
        }
    }

    private boolean deliver(Envelope envelope) {
        ServerProcess receiver = servers.get((int) envelope.to().value() - 1).process();
        if (receiver != null) {
            receiver.receive(envelope);
        }
        return receiver != null;
    }

    /** A core throws if one of its own invariants is broken, which the simulator calls I23. */
    private void guard(Runnable work) {
        try {
            work.run();
        } catch (IllegalStateException broken) {
            environment.oracle.report("I23", "a core stopped: " + broken.getMessage());
        }
        environment.changed |= isHalted();
    }
}
