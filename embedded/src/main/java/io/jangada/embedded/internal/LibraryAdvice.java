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

    private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");

    /** The phrases in which the node and the transport name members, outside a command. */
    private static final Pattern IDS =
            Pattern.compile(
                    "(\\b(?:member|peer|looks for|(?:member|peer) is|member knows|no longer has) "
                            + "|members \\[|only \\[|this member \\("
                            + "|(?<=member knows [0-9a-f, ]{0,1200})the peer says )"
                            + "([0-9a-f]{1,16}(?:, [0-9a-f]{1,16})*)\\b");

    private LibraryAdvice() {}

    /**
     * Converts the member ids in a text of the node or the transport, but not those that {@link
     * #reword} converts.
     */
    public static String withDecimalIds(String text) {
        return IDS.matcher(text)
                .replaceAll(phrase ->
                        "$1"
                                + ID.matcher(phrase.group(2))
                                        .replaceAll(id ->
                                                Long.toUnsignedString(
                                                        Long.parseUnsignedLong(id.group(), 16))));
    }

    /**
     * Adapts the result of {@link #reword} to a host, whose commands take a group and change no
     * address.
     */
    public static String forGroup(long group, String text) {
        return text.replaceAll(
                        "remove it \\(jangada raft members remove \\d+\\) and add it with a new id"
                                + " and an empty directory",
                        "replace it (jangada raft add-replica HOST)")
                .replace(", or correct its peer URLs (jangada raft members update ID ADDRESS)", "")
                .replaceAll("jangada raft (readmit|add-replica)", "$0 --group " + group)
                .replace("stop all members and call OfflineTools", "call OfflineTools")
                .replace("stop all members, call OfflineTools", "call OfflineTools")
                .replace("stop them too and call OfflineTools", "call OfflineTools")
                .replace("OfflineTools.forceNewCluster", "RaftHost.forceNewGroup");
    }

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
                .replace("(member update)", "(jangada raft members update ID ADDRESS)")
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
