package io.jangada.sim.testkit;

import java.util.List;

/**
 * A defect and the commands that show it.
 *
 * @param total how many commands the run had; more than in {@code commands} if they were shrunk
 */
record Diagnosis(Defect defect, List<CommittedCommand> commands, int total) {
    private static final int COMMANDS_SHOWN_MAX = 10;

    static Diagnosis of(Defect defect) {
        return new Diagnosis(defect, List.of(), 0);
    }

    String describe() {
        StringBuilder text = new StringBuilder(defect.headline());
        text.append("\n\n").append(defect.evidence);
        if (!commands.isEmpty()) {
            int shown = Math.min(commands.size(), COMMANDS_SHOWN_MAX);
            text.append("\n\n")
                    .append(
                            shown < commands.size()
                                    ? "The last " + shown + " of " + commands.size() + " commands"
                                    : "Commands")
                    .append(commands.size() < total ? " (reduced from " + total + "):" : ":");
            for (CommittedCommand command :
                    commands.subList(commands.size() - shown, commands.size())) {
                text.append("\n    ").append(command);
            }
        }
        if (!defect.problem.advice.isEmpty()) {
            text.append("\n\n").append(defect.problem.advice);
        }
        return text.toString();
    }
}
