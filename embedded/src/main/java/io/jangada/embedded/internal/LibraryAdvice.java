package io.jangada.embedded.internal;

import java.util.regex.Pattern;

/**
 * Rewrites advice that the node and the transport word for the server, so that it names the
 * library's commands and settings.
 */
public final class LibraryAdvice {
    private static final Pattern COMMAND =
            Pattern.compile(
                    "(?:jangada member (readmit)|(?<=\\()member remove) (\\p{XDigit}{1,16})");

    private LibraryAdvice() {}

    public static String reword(String text) {
        return COMMAND.matcher(text)
                .replaceAll(command ->
                        (command.group(1) == null
                                        ? "jangada raft members remove "
                                        : "jangada raft readmit ")
                                + Long.parseUnsignedLong(command.group(2), 16))
                .replace("against the healthy members", "against a healthy member")
                .replaceAll(
                        "\\) and add it again( with an empty one)?",
                        ") and add it with a new id and an empty directory")
                .replace("(member update)", "(jangada raft members update)")
                .replace(
                        "--initial-cluster-state existing and all members in --initial-cluster",
                        "join")
                .replace("--initial-cluster-token", "cluster name")
                .replace("--initial-cluster", "member list")
                .replace(
                        "start the one with the newest data with --force-new-cluster",
                        "call OfflineTools.forceNewCluster on the one with the newest data");
    }
}
