package io.jangada.sim.internal.script;

import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.internal.Output;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.trace.RaftTraceFormatter;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Writes an executed script in the scenario language of the {@code raft} module's tests: commands
 * after {@code >}, each followed by its output.
 */
public final class ScenarioWriter {
    private static final int WIDTH = 100;

    /** The messages of the last step are listed if they have at most this many receivers. */
    private static final int RECEIVERS_SHOWN_MAX = 2;

    private final ScriptRun run;
    private final List<String> lines = new ArrayList<>();

    private ScenarioWriter(ScriptRun run) {
        this.run = run;
    }

    public static List<String> lines(ScriptRun run) {
        ScenarioWriter scenario = new ScenarioWriter(run);
        scenario.writeHeader();
        for (int i = 0; i < run.executedSteps().size(); i++) {
            scenario.writeStep(i, run.executedSteps().get(i));
        }
        scenario.writeFooter();
        return scenario.lines;
    }

    private void writeHeader() {
        Violation violation = run.violation();
        if (violation != null) {
            comment(violation.toString());
        }
        StepScript script = run.script();
        if (!script.instantDisk()) {
            lines.add("> disk slow");
        }
        if (!script.settings().equals(StepScript.DEFAULT_SETTINGS)) {
            lines.add("> settings " + text(script.settings()));
        }
        lines.add("> servers " + script.servers());
    }

    private void comment(String sentence) {
        String line = "#";
        for (String word : sentence.split("\\s+", -1)) {
            if (line.length() + word.length() >= WIDTH) {
                lines.add(line);
                line = "#";
            }
            line = line + " " + word;
        }
        lines.add(line);
    }

    private static String text(Settings settings) {
        return new StringJoiner(" ")
                .add(Integer.toString(settings.appendBytesMax()))
                .add(Integer.toString(settings.appendEntriesMax()))
                .add(Integer.toString(settings.windowMessagesMax()))
                .add(Long.toString(settings.windowBytesMax()))
                .add(Long.toString(settings.uncommittedBytesMax()))
                .add(Integer.toString(settings.readsMax()))
                .add(Integer.toString(settings.heldMessagesMax()))
                .toString();
    }

    private void writeStep(int number, ExecutedStep executed) {
        SentMessage envelope = executed.envelope();
        if (envelope == null) {
            lines.add("> " + command(executed.step()));
        } else {
            lines.add("> " + delivery(number, envelope));
            lines.add(text(envelope));
        }
        for (Output output : executed.outputs()) {
            if (!(output instanceof Output.Send)) {
                lines.add("  " + executed.step().at() + ": " + RaftTraceFormatter.format(output));
            }
        }
        if (executed.failure() != null) {
            lines.add("stops: " + executed.failure());
        }
    }

    private static String text(SentMessage envelope) {
        String message = RaftTraceFormatter.format(envelope.message);
        return envelope.from + " -> " + envelope.to + " " + message;
    }

    /** Formats a step as a command. For a delivery it does not say which message is meant. */
    static String command(ScriptStep step) {
        return switch (step) {
            case ScriptStep.Elapse(var at) -> "elapse " + at;
            case ScriptStep.Campaign(var at) -> "campaign " + at;
            case ScriptStep.Silence(var at) -> "silence " + at;
            case ScriptStep.Heartbeat(var at) -> "heartbeat " + at;
            case ScriptStep.QuorumSilent(var at) -> "quorum-silent " + at;
            case ScriptStep.Lost(var at, var peer) -> "lost " + at + " " + peer;
            case ScriptStep.Propose(var at, var sizes) -> {
                StringJoiner each = new StringJoiner(" ");
                for (int i = 0; i < sizes.count(); i++) {
                    each.add(Integer.toString(sizes.at(i)));
                }
                yield "propose " + at + " " + each;
            }
            case ScriptStep.Read(var at, var ticket) -> "read " + at + " " + ticket;
            case ScriptStep.Transfer(var at, var to) -> "transfer " + at + " " + to;
            case ScriptStep.Hear(var at, var term) -> "hear " + at + " " + term;
            case ScriptStep.Save(var at, var count) -> "save " + at + " " + count;
            case ScriptStep.Force(var at, var count) -> "force " + at + " " + count;
            case ScriptStep.Crash(var at) -> "crash " + at;
            case ScriptStep.Reboot(var at, var saves, var entries, var suspect) ->
                    "reboot "
                            + at
                            + (saves == 0 ? "" : " saves " + saves)
                            + (entries == 0 ? "" : " entries " + entries)
                            + (suspect == 0 ? "" : " suspect " + suspect);
            case ScriptStep.Deliver(var from, var at, var message, var newer) ->
                    "deliver " + from + " " + at;
        };
    }

    /**
     * Formats a delivery. The message is identified by its position among those in flight on its
     * channel, unless it is the only one.
     */
    private String delivery(int number, SentMessage envelope) {
        String between = envelope.from + " " + envelope.to;
        List<SentMessage> inFlight = inFlight(envelope.from, envelope.to, number);
        String place = " " + (inFlight.indexOf(envelope) + 1);
        if (envelope.deliveredAt > number) {
            return "copy " + between + place;
        }
        return "deliver " + between + (inFlight.size() == 1 ? "" : place);
    }

    /**
     * Lists the messages sent in the last step, which may be the violation, and then the servers.
     */
    private void writeFooter() {
        int last = run.executedSteps().size() - 1;
        if (last >= 0 && run.executedSteps().get(last).failure() == null) {
            TreeSet<ServerId> receivers =
                    run.sentMessages().stream()
                            .filter(each -> each.sentAt == last)
                            .map(each -> each.to)
                            .collect(Collectors.toCollection(TreeSet::new));
            if (receivers.size() <= RECEIVERS_SHOWN_MAX) {
                ServerId from = run.executedSteps().get(last).step().at();
                for (ServerId to : receivers) {
                    lines.add("> bag " + from + " " + to);
                    inFlight(from, to, last + 1).forEach(each -> lines.add(text(each)));
                }
            }
        }
        lines.add("> show");
        lines.addAll(run.finalStates());
    }

    /** The messages on one channel before step {@code number}, oldest first. */
    private List<SentMessage> inFlight(ServerId from, ServerId to, int number) {
        return run.sentMessages().stream()
                .filter(each ->
                        each.from.equals(from) && each.to.equals(to) && each.sentAt < number)
                .filter(each -> each.deliveredAt < 0 || each.deliveredAt >= number)
                .toList();
    }
}
