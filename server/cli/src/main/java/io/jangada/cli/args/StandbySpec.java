package io.jangada.cli.args;

import static io.jangada.cli.args.CommandSpecs.NAME;

/** Defines the flags and help of the {@code standby} commands. */
final class StandbySpec {
    private static final String WAITS = "Waits up to 30 minutes, unless --command-timeout is set.";

    private StandbySpec() {}

    static void addTo(CommandDefinition root) {
        CommandDefinition standby =
                root.addCommand(
                        "standby",
                        "status|verify|promote|switchover|rejoin",
                        "Operates a cluster that follows another one.",
                        "A standby is a cluster that was started with --follow. With"
                                + " authentication, these commands need the role root. They print"
                                + " simple or json. etcd lacks them.");
        root.requireFullName(standby); // In etcdctl, "s" means snapshot.
        standby.addCommand(
                "status",
                "",
                "Prints the state of the standby and its lag.",
                "Exits with 1 if it is interrupted, stopped or fenced, if it is promoted and lacks"
                        + " changes of its old source, or if the cluster is not a standby.");
        standby.addCommand(
                "verify",
                "",
                "Compares the standby and its source.",
                "Compares keys, leases, users and roles. If they differ, names the first difference"
                        + " and exits with 1.",
                WAITS);
        CommandDefinition promote =
                standby.addCommand(
                        "promote",
                        "",
                        "Fences the source, and makes the standby writable.",
                        "Stops the writes of the source, waits until everything has arrived, and"
                                + " takes over. Repeating the command finishes an interrupted"
                                + " promotion, and otherwise changes nothing.",
                        WAITS);
        promote.addBoolean(
                "--force",
                "Promote without the source, which is not fenced, and whose last changes may be"
                        + " lost. Also lets a fenced cluster take writes again.");
        promote.addBoolean(
                "--cancel", "Undo a promotion that has not happened yet, and lift its fence.");
        standby.addCommand(
                "switchover",
                "",
                "Promotes the standby, and makes its source follow it.",
                "Both must be Jangada, and no write is lost. Repeating the command finishes an"
                        + " interrupted switchover, and otherwise changes nothing.",
                WAITS);
        CommandDefinition rejoin =
                standby.addCommand(
                        "rejoin",
                        "ENDPOINTS",
                        "Makes this cluster a standby of the one at ENDPOINTS.",
                        "Give --endpoints the cluster that is to follow, such as an old primary. If"
                            + " it may have changes of its own, the command stops its writes, and"
                            + " first saves a backup and a list of those changes on this machine."
                            + " It is safe to repeat.",
                        WAITS);
        rejoin.addBoolean(
                "--force",
                "Rejoin although this cluster was promoted or restored later than the other one.");
        rejoin.addString(
                "--save",
                "Directory in which to create the one for the backup and the list (default: the"
                        + " current one).",
                "DIR");
        standby.addExamples(
                NAME + " standby status",
                NAME + " standby verify -w json",
                NAME + " standby promote",
                NAME + " standby promote --force",
                NAME + " standby switchover",
                NAME + " --endpoints old:2379 standby rejoin new:2379 --save /var/backups");
    }
}
