package io.jangada.sim.internal.script;

import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Output;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.trace.RaftTraceFormatter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Draws executed steps as a space-time diagram in text: one column for each server, time running
 * downwards, and an arrow from sender to receiver for each delivered message.
 */
public final class SpaceTimeDiagram {
    private static final int WIDTH = 120;
    private static final int LANES = 48;
    private static final int LANE_MAX = 14;
    private static final int LANE_MIN = 6;
    private static final String LEGEND =
            "| follower  : candidate  # leader   E timeout  X crash  O start  L elected  C commits";

    private final int lane;
    private final int margin;
    private final @Nullable Standing[] roles;
    private final List<String> lines = new ArrayList<>();

    private SpaceTimeDiagram(int servers, List<ExecutedStep> steps) {
        lane = Math.clamp(LANES / servers, LANE_MIN, LANE_MAX);
        margin = 2 + steps.stream().mapToInt(each -> each.when().length()).max().orElse(1);
        roles = new Standing[servers];
        Arrays.fill(roles, Standing.FOLLOWER);
    }

    /** Returns the diagram, which is at most 120 characters wide for up to seven servers. */
    public static List<String> lines(
            int servers, List<ExecutedStep> steps, @Nullable Violation violation) {
        SpaceTimeDiagram diagram = new SpaceTimeDiagram(servers, steps);
        diagram.addHeader();
        steps.forEach(diagram::addStep);
        if (violation != null && !steps.isEmpty()) {
            ServerId at = steps.getLast().step().at();
            diagram.text("", diagram.mark(at, '!'), violation.toString());
        }
        return List.copyOf(diagram.lines);
    }

    private void addHeader() {
        char[] names = emptyRow();
        for (int server = 0; server < roles.length; server++) {
            names[center(server)] = (char) ('1' + server);
        }
        lines.add(LEGEND);
        add("", new String(names), "");
        add("", new String(emptyRow()), "");
    }

    private int center(int server) {
        return server * lane + lane / 2;
    }

    private static int column(ServerId id) {
        return (int) id.value() - 1;
    }

    private char[] emptyRow() {
        char[] lanes = new char[roles.length * lane];
        Arrays.fill(lanes, ' ');
        for (int server = 0; server < roles.length; server++) {
            lanes[center(server)] = line(roles[server]);
        }
        return lanes;
    }

    private static char line(@Nullable Standing role) {
        return switch (role) {
            case null -> ' ';
            case FOLLOWER -> '|';
            case PRE_CANDIDATE, CANDIDATE -> ':';
            case LEADER -> '#';
        };
    }

    private String mark(ServerId at, char symbol) {
        char[] lanes = emptyRow();
        lanes[center(column(at))] = symbol;
        return new String(lanes);
    }

    private String arrow(ServerId from, ServerId to) {
        char[] lanes = emptyRow();
        int tail = center(column(from));
        int head = center(column(to));
        int direction = head > tail ? 1 : -1;
        for (int at = tail + direction; at != head; at += direction) {
            if (lanes[at] == ' ') {
                lanes[at] = '-';
            }
        }
        lanes[tail] = 'o';
        lanes[head - direction] = direction > 0 ? '>' : '<';
        return new String(lanes);
    }

    private void addStep(ExecutedStep executed) {
        ServerId at = executed.step().at();
        if (executed.step()
                instanceof ScriptStep.Deliver(var from, var unusedAt, var message, var newer)) {
            String sent = executed.sent().isEmpty() ? "" : ", sent at " + executed.sent();
            text(executed.when(), arrow(from, at), RaftTraceFormatter.format(message) + sent);
        } else {
            String what = ScenarioWriter.command(executed.step());
            text(executed.when(), mark(at, symbol(executed.step())), what);
        }
        roles[column(at)] = executed.role();
        List<String> effects = new ArrayList<>();
        char symbol = line(executed.role());
        for (Output output : executed.outputs()) {
            if (!(output instanceof Output.Send)) {
                effects.add(RaftTraceFormatter.format(output));
            }
            symbol = symbol(output, symbol);
        }
        if (executed.failure() != null) {
            effects.add("stops: " + executed.failure());
        }
        if (!effects.isEmpty()) {
            text("", mark(at, symbol), "  " + String.join("; ", effects));
        }
    }

    private static char symbol(Output output, char otherwise) {
        return switch (output) {
            case Output.Commit _ -> 'C';
            case Output.Changed(var role, var term, var leader) ->
                    role == Standing.LEADER && otherwise != 'C' ? 'L' : otherwise;
            default -> otherwise;
        };
    }

    private static char symbol(ScriptStep step) {
        return switch (step) {
            case ScriptStep.Elapse _, ScriptStep.Campaign _ -> 'E';
            case ScriptStep.Silence _, ScriptStep.QuorumSilent _ -> 's';
            case ScriptStep.Heartbeat _ -> 'h';
            case ScriptStep.Lost _ -> 'x';
            case ScriptStep.Propose _ -> 'p';
            case ScriptStep.Read _ -> 'r';
            case ScriptStep.Transfer _ -> 't';
            case ScriptStep.Hear _ -> '<';
            case ScriptStep.Save _, ScriptStep.Force _ -> 'd';
            case ScriptStep.Crash _ -> 'X';
            case ScriptStep.Reboot _ -> 'O';
            case ScriptStep.Deliver _ -> 'o';
        };
    }

    /** Adds a row, wrapping its text over as many lines as needed. */
    private void text(String when, String lanes, String text) {
        int room = WIDTH - margin - lanes.length() - 1;
        String rest = text;
        String left = when;
        String shown = lanes;
        while (rest.length() > room) {
            int cut = rest.lastIndexOf(' ', room);
            if (cut <= 4) {
                cut = room;
            }
            add(left, shown, rest.substring(0, cut));
            rest = "    " + rest.substring(cut).strip();
            left = "";
            shown = new String(emptyRow());
        }
        add(left, shown, rest);
    }

    private void add(String when, String lanes, String text) {
        String line = " ".repeat(margin - 1 - when.length()) + when + " " + lanes + " " + text;
        lines.add(line.stripTrailing());
    }
}
