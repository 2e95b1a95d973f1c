package io.jangada.playground.file;

import static io.jangada.playground.file.StepFile.STEP;

import io.jangada.playground.timeline.LogView;
import io.jangada.playground.timeline.Narrator;
import io.jangada.playground.timeline.ServerNames;
import io.jangada.playground.timeline.ServerView;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.playground.timeline.TimelineEvent;
import io.jangada.playground.timeline.TimelineFrame;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Codec;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Probes;
import io.jangada.raft.internal.Raft;
import io.jangada.sim.internal.script.FailureTrace;
import io.jangada.sim.internal.script.FailureTrace.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Walks a saved failure once, decodes its states, and pairs each delivery with its sending. */
final class FailureReplay {
    private static final int SERVERS_MAX = 16;

    private record Route(ServerId from, ServerId to, Message message) {}

    private record Sending(long id, long at) {}

    /** The copies of one message on one link. */
    private static final class Copies {
        final ArrayDeque<Sending> undelivered = new ArrayDeque<>();
        final List<Sending> delivered = new ArrayList<>();
        final List<Long> arrivals = new ArrayList<>();
    }

    private final FailureTrace trace;
    private final TimelineBuilder timeline;
    private final Narrator narrator;
    private final Map<ServerId, ServerView> servers = new TreeMap<>();
    private final Map<Route, Copies> copies = new LinkedHashMap<>();
    private long lastId;

    FailureReplay(FailureTrace trace, TimelineBuilder timeline) {
        this.trace = trace;
        this.timeline = timeline;
        this.narrator = new Narrator(timeline, true);
    }

    void run() {
        try {
            trace.initial().forEach(step -> updateServer(0, step));
            for (int i = 0; i < trace.steps().size(); i++) {
                replay(i * STEP, trace.steps().get(i), i == trace.steps().size() - 1);
            }
        } catch (Malformed malformed) {
            throw new IllegalArgumentException("an input or a message is malformed", malformed);
        }
        showUndelivered(showDelivered());
    }

    /** Shows identical messages in the order of their sending, and returns the longest delay. */
    private long showDelivered() {
        long longestDelay = 0;
        for (Map.Entry<Route, Copies> entry : copies.entrySet()) {
            Copies same = entry.getValue();
            same.delivered.sort(Comparator.comparingLong(Sending::id));
            for (int i = 0; i < same.delivered.size(); i++) {
                Sending sent = same.delivered.get(i);
                long arrivesAt = same.arrivals.get(i);
                show(entry.getKey(), sent, arrivesAt, null);
                longestDelay = Math.max(longestDelay, arrivesAt - sent.at);
            }
        }
        return longestDelay;
    }

    /**
     * A trace does not record losses. In a simulated run, a message counts as lost if it is older
     * than any that arrived. All others are still in flight at the end.
     */
    private void showUndelivered(long longestDelay) {
        long end = (trace.steps().size() - 1) * STEP;
        copies.forEach((route, same) -> {
            for (Sending sent : same.undelivered) {
                if (!trace.minimal() && end - sent.at > longestDelay) {
                    show(route, sent, sent.at + 2 * STEP, sent.at + STEP / 2);
                } else {
                    show(route, sent, end + 2 * STEP, null);
                }
            }
        });
    }

    private Copies copiesOf(Route route) {
        return copies.computeIfAbsent(route, _ -> new Copies());
    }

    private void replay(long at, FailureTrace.Step step, boolean last) throws Malformed {
        ServerId id = new ServerId(step.server());
        String text =
                switch (step.kind()) {
                    case START -> "The process starts";
                    case CRASH -> "The process stops";
                    case INPUT -> receive(at, id, Codec.decodeInput(bytes(step.input())));
                };
        if (step.kind() != Kind.INPUT) {
            timeline.add(
                    new TimelineEvent(
                            at,
                            TimelineEvent.Tone.ACTION,
                            ServerNames.of(id)
                                    + (step.kind() == Kind.START ? " starts." : " stops.")));
        }
        List<String> outputs = new ArrayList<>(List.copyOf(step.outputs()));
        for (FailureTrace.Sent sent : step.sent()) {
            Route route =
                    new Route(
                            id,
                            new ServerId(sent.to()),
                            Codec.decodeMessage(bytes(sent.message()), 1 << 16));
            copiesOf(route).undelivered.add(new Sending(++lastId, at));
            outputs.add(InputText.sent(route.to, route.message));
        }
        if (!updateServer(at, step) && step.kind() == Kind.INPUT) {
            outputs.add("the core threw, or its state is invalid; the previous state is shown");
        }
        if (timeline.contains(at)) {
            timeline.add(
                    new TimelineFrame(
                            at,
                            step.nanos() / 1_000,
                            List.copyOf(servers.values()),
                            List.of(),
                            List.copyOf(step.comparisons()),
                            last ? trace.violation() : null,
                            new TimelineFrame.Step(ServerNames.of(id), text, outputs)));
        }
    }

    private String receive(long at, ServerId id, Input input) {
        if (input instanceof Input.Receive(var from, var message)) {
            Route route = new Route(from, id, message);
            Copies same = copiesOf(route);
            // If some copies never arrive, the oldest ones are those that were lost.
            Sending sent = same.undelivered.pollLast();
            if (sent == null) {
                // A duplicate, or a message from before the first step, has no sending left.
                show(route, new Sending(++lastId, at - STEP + 1), at, null);
            } else {
                same.delivered.add(sent);
                same.arrivals.add(at);
            }
        }
        return InputText.of(input);
    }

    /** Returns false if the step has no usable state. */
    private boolean updateServer(long at, FailureTrace.Step step) {
        Raft raft;
        try {
            raft = Raft.decode(bytes(step.state()), trace.settings(), (min, _) -> min, Probes.NONE);
        } catch (Malformed _) {
            return false;
        }
        ServerId id = raft.status().self();
        if (step.kind() == Kind.INPUT) {
            narrator.observe(at, raft);
        } else {
            narrator.reset(raft);
        }
        long electionAt =
                step.untilElectionNanos() < 0
                        ? -1
                        : (step.nanos() + step.untilElectionNanos()) / 1_000;
        servers.put(
                id,
                step.kind() == Kind.CRASH
                        ? ServerView.withoutCore(
                                id,
                                ServerView.Condition.STOPPED,
                                null,
                                raft.status().currentTerm(),
                                raft.votedFor(),
                                raft.members(),
                                LogView.of(raft),
                                null)
                        : ServerView.of(raft, electionAt, LogView.of(raft), null));
        if (servers.size() > SERVERS_MAX) {
            throw new IllegalArgumentException("a failure has at most " + SERVERS_MAX + " servers");
        }
        return true;
    }

    private void show(Route route, Sending sent, long arrivesAt, @Nullable Long lostAt) {
        timeline.addMessage(
                sent.id, route.from, route.to, route.message, sent.at, arrivesAt, lostAt);
    }

    private static Bytes bytes(String base64) {
        return Bytes.owned(Base64.getDecoder().decode(base64));
    }
}
