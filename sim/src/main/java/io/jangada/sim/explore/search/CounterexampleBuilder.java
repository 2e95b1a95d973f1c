package io.jangada.sim.explore.search;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.sim.explore.model.ModelBounds;
import io.jangada.sim.explore.model.ModelDisk;
import io.jangada.sim.explore.model.ModelMessage;
import io.jangada.sim.explore.model.ServerState;
import io.jangada.sim.script.ScriptStep;
import io.jangada.sim.script.StepScript;

import java.util.ArrayList;
import java.util.List;

/**
 * Replays a path of the search and converts it to script steps, undoing the renamings so that each
 * server keeps its original id.
 */
final class CounterexampleBuilder {
    private final MoveGenerator moves;
    private final ServerTransitions servers;
    private final SymmetryReduction symmetry;
    private final Reductions reductions;
    private final PackedState state;
    private final List<ScriptStep> steps = new ArrayList<>();

    /** The original id of each server, by its current id. */
    private int[] names;

    CounterexampleBuilder(
            MoveGenerator moves,
            ServerTransitions servers,
            SymmetryReduction symmetry,
            ModelBounds bounds,
            Reductions reductions) {
        this.moves = moves;
        this.servers = servers;
        this.symmetry = symmetry;
        this.reductions = reductions;
        state = new PackedState(bounds.servers());
        names = IdPermutations.identityOnly(bounds.servers()).getFirst().clone();
    }

    /**
     * Replays the moves of {@code path}, then move {@code last} unless it is 0, then the recovery
     * events.
     */
    StepScript build(int[] path, int last, List<RecoveryCheck.Event> recovery) {
        state.set(moves.initial());
        symmetry.normalize(state);
        for (int ordinal : path) {
            replayMove(ordinal);
        }
        if (last > 0) {
            replayMove(last);
        }
        recovery.forEach(each -> add(each.server(), each.serverState(), each.event()));
        return new StepScript(names.length - 1, StepScript.DEFAULT_SETTINGS, false, steps);
    }

    private void replayMove(int ordinal) {
        PackedState before = new PackedState(state.servers);
        before.set(state);
        moves.forEachMove(
                before,
                new Move(),
                (move, effect, next) -> {
                    if (move.ordinal != ordinal) {
                        return true;
                    }
                    if (move.kind != MoveKind.DROP) {
                        add(move.server, before.serverState(move.server), move.event);
                    }
                    state.set(next);
                    return false;
                });
        int[] renaming = symmetry.names(symmetry.normalize(state));
        int[] renamed = new int[names.length];
        for (int server = 1; server < names.length; server++) {
            renamed[renaming[server]] = names[server];
        }
        names = renamed;
    }

    private void add(int server, int local, int event) {
        ServerId at = id(server);
        if (event >= ServerTransitions.MESSAGE) {
            ModelMessage envelope = servers.messages.value(event - ServerTransitions.MESSAGE);
            if (isVoteRequest(envelope.message()) && reductions.silence()) {
                steps.add(new ScriptStep.Silence(at));
            }
            steps.add(new ScriptStep.Deliver(id(envelope.from()), at, envelope.message(), -1));
        } else {
            steps.add(localStep(at, servers.states.value(local), event));
        }
    }

    private static boolean isVoteRequest(Message message) {
        return message instanceof Message.RequestVote || message instanceof Message.PreVote;
    }

    private ScriptStep localStep(ServerId at, ServerState before, int event) {
        return switch (event) {
            case ServerTransitions.ELAPSE ->
                    reductions.promises() ? new ScriptStep.Campaign(at) : new ScriptStep.Elapse(at);
            case ServerTransitions.HEARTBEAT -> new ScriptStep.Heartbeat(at);
            case ServerTransitions.QUORUM_SILENT -> new ScriptStep.QuorumSilent(at);
            case ServerTransitions.SILENT -> new ScriptStep.Silence(at);
            case ServerTransitions.SAVE -> new ScriptStep.Save(at, 1);
            case ServerTransitions.FORCE -> new ScriptStep.Force(at, 1);
            default -> rangedStep(at, before, event);
        };
    }

    private ScriptStep rangedStep(ServerId at, ServerState before, int event) {
        if (event >= ServerTransitions.HEARSAY) {
            return new ScriptStep.Hear(at, event - ServerTransitions.HEARSAY);
        }
        if (event >= ServerTransitions.CRASH) {
            ModelDisk.CrashOutcome left =
                    before.disk.crashOutcomes().get(event - ServerTransitions.CRASH);
            return new ScriptStep.Reboot(at, left.saves(), left.entries(), 0);
        }
        if (event >= ServerTransitions.LOST) {
            return new ScriptStep.Lost(at, id(event - ServerTransitions.LOST));
        }
        return new ScriptStep.Propose(at, Sizes.of(event - ServerTransitions.PROPOSE + 1));
    }

    private ServerId id(int server) {
        return new ServerId(names[server]);
    }
}
