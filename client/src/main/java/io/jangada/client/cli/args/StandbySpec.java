package io.jangada.client.cli.args;

import static io.jangada.client.cli.args.CommandSpecs.NAME;

/** Defines the flags and help of the {@code standby} commands. */
final class StandbySpec {
    private static final String WAITS = "Waits up to 30 minutes, unless --command-timeout is set.";

    private StandbySpec() {}

    static void addTo(CommandDefinition root) {
        CommandDefinition standby =
                root.addCommand(
                        "standby",
                        "status|verify|promote",
                        "Operates a cluster that follows another one.",
                        "A standby is a cluster that was started with --follow. With"
                                + " authentication, these commands need the role root. They print"
                                + " simple or json. etcd lacks them.");
        root.requireFullName(standby); // In etcdctl, "s" means snapshot.
        standby.addCommand(
                "status",
                "",
                "Prints the state of the standby and its lag.",
                "Exits with 0 if it is copying, following or promoted, and with 1 if it is"
                        + " interrupted or stopped, or if the cluster is not a standby.");
        standby.addCommand(
                "verify",
                "",
                "Compares the keys of the standby and its source.",
                "Compares both at one revision. If they differ, names the first difference and"
                        + " exits with 1.",
                WAITS);
        standby.addCommand(
                        "promote",
                        "",
                        "Makes the standby writable, for good.",
                        "Stop all writers of the source first, and keep them off it afterwards."
                                + " Checks that the source has stopped changing and that everything"
                                + " has arrived. Repeating the command changes nothing.",
                        WAITS)
                .addBoolean(
                        "--force",
                        "Promote without the source, whose last changes may be lost. Bumps the"
                                + " revision and compacts the history, so that clients reload.");
        standby.addExamples(
                NAME + " standby status",
                NAME + " standby verify -w json",
                NAME + " standby promote",
                NAME + " standby promote --force");
    }
}
