package io.jangada.server.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The steps that remain after {@code recover --yes} in a release of the Helm chart. The release
 * records its history in Kubernetes, so its pods force and restore themselves.
 *
 * @param name of the StatefulSet
 */
public record ChartSteps(String namespace, String name) {
    /** The peer URL that the chart gives a pod. */
    private static final Pattern PEER_URL =
            Pattern.compile("https?://(([a-z0-9-]+)-\\d+)\\.\\2-members\\.([a-z0-9-]+)\\.svc\\..*");

    /** Returns the release that {@code member} belongs to, if the chart has named it. */
    public static Optional<ChartSteps> of(Copy.Member member) {
        return member.self()
                .flatMap(ChartSteps::match)
                .map(url -> new ChartSteps(url.group(3), url.group(2)));
    }

    private static Optional<Matcher> match(Copy.Peer peer) {
        return peer.urls().stream().map(PEER_URL::matcher).filter(Matcher::matches).findFirst();
    }

    /** Returns the commands that force the pod of {@code survivor}, and let the others join it. */
    public List<String> force(Copy.Member survivor, boolean keepsRevisions) {
        String pod = survivor.self().flatMap(ChartSteps::match).orElseThrow().group(1);
        String maintenance = name + "-maintenance";
        List<String> lines = new ArrayList<>();
        if (keepsRevisions) {
            lines.add(
                    "First add --keep-revisions to the members' flags, with the value extraArgs.");
        }
        lines.add(
                "1. Start this member as a cluster of its own, and check its data when it is"
                        + " ready.");
        lines.add(kubectl("annotate", "pod", pod, "jangada.io/force-new-cluster=true"));
        lines.add(
                kubectl(
                        "patch",
                        "configmap",
                        maintenance,
                        "--patch",
                        "{\"data\": {\"" + pod + "\": null}}"));
        lines.add(
                "2. Restart it, which removes the annotation. Delete the other volumes, and let"
                        + " their pods join.");
        lines.add(kubectl("delete", "pod", pod));
        survivor.others().stream()
                .flatMap(peer -> match(peer).stream())
                .map(url -> url.group(1))
                .sorted()
                .forEach(other ->
                        lines.add(
                                kubectl(
                                        "delete",
                                        "pvc/data-" + other,
                                        "pod/" + other,
                                        "--wait=false")));
        lines.add(kubectl("delete", "configmap", maintenance));
        return lines;
    }

    private String kubectl(String... words) {
        return "     kubectl -n " + namespace + " " + ShellWords.join(words);
    }

    /** Returns the values with which a new release restores {@code backup}. */
    public static List<String> restore(Copy backup, boolean keepsRevisions) {
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "With the Helm chart, install a new release with these values; see"
                                        + " docs/operate/containers.md#restore.",
                                "     restore:"));
        if (backup.kind() == Copy.Kind.CONTINUOUS_BACKUP) {
            lines.add(
                    "       from: '"
                            + RecoveryReport.printable(backup.name()).replace("'", "''")
                            + "'");
            if (backup.isIncompleteBackup()) {
                lines.add("       toRevision: " + backup.revision());
            }
            if (keepsRevisions) {
                lines.add("       extraArgs: [--keep-revisions]");
            }
        } else {
            lines.add("       enabled: true");
            if (keepsRevisions) {
                lines.add("Then give each pod the file with \"restore.sh --keep-revisions\".");
            }
        }
        return lines;
    }
}
