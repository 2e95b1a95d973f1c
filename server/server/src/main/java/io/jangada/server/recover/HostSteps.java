package io.jangada.server.recover;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The steps that remain after {@code recover --yes}, for members that run on hosts of their own.
 */
public final class HostSteps {
    private static final String RETIRE =
            "1. On every other host, stop the old member and move its data directory away, also on"
                    + " a host that returns later.";

    private HostSteps() {}

    /** Returns the steps that start a forced member, and add its former peers one at a time. */
    public static List<String> afterForce(Copy.Member survivor) {
        List<Copy.Peer> others =
                survivor.others().stream()
                        .sorted(Comparator.comparing(Copy.Peer::nameOrId))
                        .toList();
        if (others.isEmpty()) {
            return List.of("Start the member with its usual flags.");
        }
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                RETIRE,
                                "2. Start this member with its usual flags. Clients can use it from"
                                        + " then on.",
                                "3. Add the others one at a time, with your usual --endpoints, TLS"
                                        + " and login flags. Start each with the settings that its"
                                        + " command prints."));
        for (Copy.Peer peer : others) {
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "jangada",
                                    "member",
                                    "add",
                                    peer.nameOrId(),
                                    "--peer-urls=" + String.join(",", peer.urls())));
            if (!survivor.configuration().isVoter(peer.id())) {
                words.add("--learner");
            }
            lines.add("     " + ShellWords.join(words));
        }
        return lines;
    }

    /** Returns the steps for a forced member whose former peers are unknown. */
    public static List<String> afterForceOfUnknownPeers() {
        return List.of(
                RETIRE,
                "2. Start this member with its usual flags.",
                "3. Add the others one at a time, with \"jangada member add\".");
    }

    /** Returns the steps for a restored member whose backup or token is unknown. */
    public static List<String> afterUnknownRestore(Copy restored) {
        List<Copy.Peer> others = restored.requireMember().others();
        if (others.isEmpty()) {
            return afterRestore(List.of());
        }
        return List.of(
                "1. Restore %s with the same backup, flags and --initial-cluster-token. \"jangada recover DIR\" must show the cluster %x for each. Name the backup here too, to see the commands of an earlier \"recover --yes\"."
                        .formatted(
                                RecoveryReport.printable(
                                        others.stream()
                                                .map(Copy.Peer::nameOrId)
                                                .sorted()
                                                .collect(Collectors.joining(", "))),
                                restored.clusterId()),
                "2. Start all members with their usual flags.");
    }

    /**
     * Returns the steps that restore the other members, and start all.
     *
     * @param restores for each other member, the arguments of {@code jangada} without its directory
     */
    public static List<String> afterRestore(List<List<String>> restores) {
        if (restores.isEmpty()) {
            return List.of("Start the member with its usual flags.");
        }
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                RETIRE,
                                "2. Give each of them the same backup, set DATA_DIR to its data"
                                        + " directory, and run its command, unless it is restored"
                                        + " already."));
        restores.forEach(words ->
                lines.add(
                        "     jangada "
                                + ShellWords.join(words)
                                + " --data-dir \"${DATA_DIR:?}\""));
        lines.add("3. Start all members with their usual flags.");
        return lines;
    }
}
