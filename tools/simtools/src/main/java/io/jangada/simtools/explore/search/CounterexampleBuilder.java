package io.jangada.simtools.explore.search;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.script.ScriptStep;
import io.jangada.sim.internal.script.StepScript;
import io.jangada.sim.internal.script.ViolationReport;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.ModelDisk;
import io.jangada.simtools.explore.model.ModelFeature;
import io.jangada.simtools.explore.model.ModelMessage;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.ServerState;

import java.util.ArrayList;
import java.util.List;

/**
 * Replays a path of the search and formats it, undoing the renamings so that each server keeps its
 * original id.
 */
final class CounterexampleBuilder {
    private final MoveGenerator moves;
    private final ServerTransitions servers;
    private final SymmetryReduction symmetry;
    private final ModelBounds bounds;
    private final PackedState state;
    private final List<String> events = new ArrayList<>();
    private final List<ScriptStep> steps = new ArrayList<>();

    /** The original id of each server, by its current id. */
    private int[] names;

    CounterexampleBuilder(ServerTransitions servers) {
        this.servers = servers;
        moves = new MoveGenerator(servers);
        symmetry = new SymmetryReduction(servers);
        bounds = servers.bounds;
        state = moves.initial();
        names = servers.renamings.getFirst();
    }

    /**
     * Replays the moves of {@code path}, then move {@code last} unless it is 0, then the recovery
     * events.
     */
    void replay(int[] path, int last, List<RecoveryCheck.Event> recovery) {
        symmetry.normalize(state);
        for (int ordinal : path) {
            replayMove(ordinal);
        }
        if (last > 0) {
            replayMove(last);
        }
        recovery.forEach(each -> add(each.server(), each.serverState(), each.event()));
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
        int[] renaming = symmetry.normalize(state);
        int[] renamed = new int[names.length];
        for (int server = 1; server < names.length; server++) {
            renamed[renaming[server]] = names[server];
        }
        names = renamed;
    }

    /** Formats the events of {@link #replay}: as a scenario if scripts have all of its moves. */
    List<String> format(Violation violation) {
        if (bounds.feature() != ModelFeature.REPLICATION) {
            return listEvents();
        }
        StepScript script =
                new StepScript(bounds.servers(), StepScript.DEFAULT_SETTINGS, false, steps);
        return ViolationReport.lines(script, violation);
    }

    private List<String> listEvents() {
        List<String> lines = new ArrayList<>(List.of("from the initial state"));
        PackedState initial = moves.initial();
        for (int server = 1; server <= bounds.servers(); server++) {
            lines.add("    " + servers.states.value(initial.serverState(server)));
        }
        lines.addAll(events);
        return lines;
    }

    private void add(int server, int local, int event) {
        MoveKind kind = MoveKind.of(event);
        int argument = MoveKind.argument(event);
        if (bounds.feature() == ModelFeature.REPLICATION) {
            steps.add(scriptStep(id(server), servers.states.value(local), kind, argument));
        } else {
            Object what =
                    kind == MoveKind.DELIVER ? servers.messages.value(argument) : "at " + server;
            events.add(kind + " " + what);
            events.add("    " + servers.states.value(servers.effect(local, event).next()));
        }
    }

    private ScriptStep scriptStep(ServerId at, ServerState before, MoveKind kind, int argument) {
        return switch (kind) {
            case DELIVER -> {
                ModelMessage envelope = servers.messages.value(argument);
                if (isVoteRequest(envelope.message()) && servers.reductions.silence()) {
                    steps.add(new ScriptStep.Silence(at));
                }
                yield new ScriptStep.Deliver(id(envelope.from()), at, envelope.message(), -1);
            }
            case ELAPSE ->
                    servers.reductions.promises()
                            ? new ScriptStep.Campaign(at)
                            : new ScriptStep.Elapse(at);
            case HEARTBEAT -> new ScriptStep.Heartbeat(at);
            case STEP_DOWN -> new ScriptStep.QuorumSilent(at);
            case SILENCE -> new ScriptStep.Silence(at);
            case SAVE -> new ScriptStep.Save(at, 1);
            case FORCE -> new ScriptStep.Force(at, 1);
            case HEARSAY -> new ScriptStep.Hear(at, argument);
            case LOST -> new ScriptStep.Lost(at, id(argument));
            case PROPOSE -> new ScriptStep.Propose(at, Sizes.of(argument));
            case CRASH -> {
                ModelDisk.CrashOutcome left = before.disk.crashOutcomes().get(argument);
                yield new ScriptStep.Reboot(at, left.saves(), left.entries(), 0);
            }
            default -> throw new IllegalArgumentException("a script has no step for " + kind);
        };
    }

    private static boolean isVoteRequest(Message message) {
        return message instanceof Message.RequestVote || message instanceof Message.PreVote;
    }

    private ServerId id(int server) {
        return new ServerId(names[server]);
    }
}
