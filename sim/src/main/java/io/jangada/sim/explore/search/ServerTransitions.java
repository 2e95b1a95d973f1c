package io.jangada.sim.explore.search;

import io.jangada.sim.explore.invariant.ModelInvariant;
import io.jangada.sim.explore.invariant.ModelViolation;
import io.jangada.sim.explore.model.ModelDriver;
import io.jangada.sim.explore.model.ModelMessage;
import io.jangada.sim.explore.model.MoveKind;
import io.jangada.sim.explore.model.Reductions;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.explore.model.ServerTransition;

import java.util.ArrayList;
import java.util.List;

/**
 * The transition function of a single server. Interns every server state and message that occurs,
 * and has {@link ModelDriver} compute the effect of each event on each state once. The argument of
 * a delivery is the number of its message.
 */
final class ServerTransitions {
    final InternTable<ServerState> states;
    final InternTable<ModelMessage> messages;

    /** Messages without their sender and receiver. */
    private final InternTable<ModelMessage> contents;

    private final Reductions reductions;
    private final TransitionCache cache = new TransitionCache();

    ServerTransitions(Reductions reductions, List<int[]> renamings) {
        this.reductions = reductions;
        states = new InternTable<>(ServerState::key, ServerState::renamed, renamings);
        messages = new InternTable<>(ModelMessage::key, ModelMessage::renamed, renamings);
        contents = new InternTable<>(ModelMessage::key, (envelope, ignored) -> envelope, renamings);
    }

    /** The result of {@link #content} for each message so far. */
    private final List<Integer> contentNumbers = new ArrayList<>();

    /** Returns a number that is the same for equal messages, regardless of sender and receiver. */
    int content(int envelope) {
        for (int i = contentNumbers.size(); i <= envelope; i++) {
            contentNumbers.add(
                    contents.intern(new ModelMessage(0, 0, messages.value(i).message())));
        }
        return contentNumbers.get(envelope);
    }

    int stepCount() {
        return cache.count();
    }

    InternedTransition effect(int serverState, int event) {
        InternedTransition known = cache.get(serverState, event);
        if (known == null) {
            known = intern(serverState, transition(states.value(serverState), event));
            cache.put(serverState, event, known);
        }
        return known;
    }

    private InternedTransition intern(int serverState, ServerTransition transition) {
        int next = states.intern(transition.after());
        int[] sent = transition.sent().stream().mapToInt(messages::intern).toArray();
        ModelViolation violation = ModelInvariant.check(transition);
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
