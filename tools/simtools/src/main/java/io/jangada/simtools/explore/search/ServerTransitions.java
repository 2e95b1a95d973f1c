package io.jangada.simtools.explore.search;

import io.jangada.raft.Message;
import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.invariant.TransitionInvariant;
import io.jangada.simtools.explore.model.HistoryVariables;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelDriver;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The transition function of a single server. Interns every server state and message that occurs,
 * and has {@link ModelDriver} compute the effect of each event on each state once. The argument of
 * a delivery is the number of its message.
 */
final class ServerTransitions {
    final InternTable<ServerState> states;
    final InternTable<ModelMessage> messages;

    final InternTable<HistoryVariables> histories;
    final ModelBounds bounds;
    final Reductions reductions;

    /** The permutations of the ids under which states count as one, the identity first. */
    final List<int[]> renamings;

    /** Numbers the messages without their sender and receiver. */
    private final Map<Message, Integer> contents = new HashMap<>();

    /** The result of {@link #content} for each message so far. */
    private final List<Integer> contentNumbers = new ArrayList<>();

    /** The known transitions, by server state and event. */
    private final List<Map<Integer, InternedTransition>> cache = new ArrayList<>();

    ServerTransitions(ModelBounds bounds, Reductions requested) {
        this.bounds = bounds;
        reductions = requested.soundFor(bounds.feature());
        List<int[]> all = IdPermutations.all(bounds.servers());
        renamings = reductions.symmetry() ? all : all.subList(0, 1);
        states = new InternTable<>(ServerState::key, ServerState::renamed, renamings);
        messages = new InternTable<>(ModelMessage::key, ModelMessage::renamed, renamings);
        histories = new InternTable<>(HistoryVariables::key, HistoryVariables::renamed, renamings);
    }

    ServerState in(PackedState state, int server) {
        return states.value(state.serverState(server));
    }

    /** Returns a number that is the same for equal messages, regardless of sender and receiver. */
    int content(int envelope) {
        for (int i = contentNumbers.size(); i <= envelope; i++) {
            Message message = messages.value(i).message();
            contentNumbers.add(contents.computeIfAbsent(message, ignored -> contents.size()));
        }
        return contentNumbers.get(envelope);
    }

    int stepCount() {
        return cache.stream().mapToInt(Map::size).sum();
    }

    InternedTransition effect(int serverState, int event) {
        while (cache.size() <= serverState) {
            cache.add(new HashMap<>());
        }
        return cache.get(serverState)
                .computeIfAbsent(event, ignored -> compute(serverState, event));
    }

    private InternedTransition compute(int serverState, int event) {
        ServerTransition transition = transition(states.value(serverState), event);
        int next = states.intern(transition.after());
        int[] sent = transition.sent().stream().mapToInt(messages::intern).toArray();
        Violation violation = TransitionInvariant.checkAll(transition);
        return new InternedTransition(
                next,
                sent,
                next == serverState && sent.length == 0 && violation == null,
                transition.probes(),
                transition.affectsHistory() ? transition : null,
                violation);
    }

    ServerTransition transition(ServerState before, int event) {
        boolean delivers = MoveKind.of(event) == MoveKind.DELIVER;
        ModelMessage message = delivers ? messages.value(MoveKind.argument(event)) : null;
        return ModelDriver.apply(before, event, message, reductions);
    }
}
