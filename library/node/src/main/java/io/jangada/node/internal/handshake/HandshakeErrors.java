package io.jangada.node.internal.handshake;

import io.jangada.node.internal.advice.Advice;
import io.jangada.node.internal.advice.LogText;
import io.jangada.node.internal.advice.Wording;
import io.jangada.node.internal.boot.RefusalAdvice;
import io.jangada.node.internal.lineage.Ruling;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the description of a refused hello into a log message with the cause and the next step.
 *
 * <p>The description travels in the gRPC status and is written from the refusing member's point of
 * view: "this member" is the one that refuses. The texts are part of the wire protocol, because
 * members of other releases send and parse them too, so they must not change. The refused member
 * rewrites them from its own point of view.
 */
public final class HandshakeErrors {
    private static final String DIFFERS = " differs: this member has (.*), the peer says (.*)";

    private static final Pattern INCARNATION =
            Pattern.compile("incarnation of member (?<id>\\p{XDigit}+)" + DIFFERS);

    private static final Pattern OTHER_CLUSTER =
            Pattern.compile("(?:cluster id|initial cluster)" + DIFFERS);

    /** The description for a caller whose log stems from another founding of this cluster. */
    static final String OTHER_HISTORY =
            "the two members have data from different foundings of the cluster";

    private static final Pattern OTHER_MEMBERSHIP =
            Pattern.compile("member (id is unknown|id differs|\\p{XDigit}+ was removed).*");

    private static final Pattern REMOVED_AT =
            Pattern.compile(".* \\(as of committed index ([0-9]{1,18})\\)");

    private static final Pattern WIRE_ID = Pattern.compile("\\b[0-9a-f]{1,16}\\b");

    /**
     * Both texts are replacement strings for the groups of {@code description}. The groups that
     * have a name hold member ids.
     */
    private record Kind(
            Pattern description, String forRefused, Function<Wording, String> nextStep) {
        Kind(String description, String forRefused, Function<Wording, String> nextStep) {
            this(Pattern.compile(description), forRefused, nextStep);
        }
    }

    private static final List<Kind> KINDS =
            List.of(
                    new Kind(
                            "cluster id" + DIFFERS,
                            "cluster id differs: this member has $2, the peer has $1",
                            wording ->
                                    "the two belong to different clusters: check the peer URLs and"
                                            + " the data directories, and give all members of a new"
                                            + " cluster the same "
                                            + wording.memberListSetting()
                                            + " and "
                                            + wording.clusterNameSetting()),
                    new Kind(
                            "initial cluster" + DIFFERS,
                            "initial cluster differs: this member has $2, the peer has $1",
                            wording ->
                                    "give all members of a new cluster the same "
                                            + wording.memberListSetting()),
                    new Kind(
                            "protocol version" + DIFFERS,
                            "protocol version differs: this member has $2, the peer has $1",
                            wording -> "upgrade the member with the lower version"),
                    new Kind(
                            "command codec" + DIFFERS,
                            "command codec differs: this member has $2, the peer has $1",
                            wording ->
                                    "start all members with state machines whose codecs have one"
                                            + " name"),
                    new Kind(
                            INCARNATION,
                            "the peer knows this member with another data directory"
                                    + " (incarnation $2, now $3)",
                            wording ->
                                    ("member $1 has lost its data: start it on its original data"
                                         + " directory, re-admit it with \"%s\" and restart it, or"
                                         + " %s; %s")
                                            .formatted(
                                                    wording.readmitCommand("$1"),
                                                    wording.replace("$1", false),
                                                    new Advice(wording).majority())),
                    new Kind(
                            "the data directory of member (?<id>\\p{XDigit}+) is refused: (.*)",
                            "this member's data directory is refused: $2",
                            wording -> new Advice(wording).readmit("$1")),
                    new Kind(
                            "member id differs: this member is (?<id>.*), the peer looks for"
                                    + " (?<sought>.*)",
                            "member id differs: this member looks for $2, but the peer is $1",
                            wording ->
                                    "member $1 listens at the peer URL of member $2: correct the"
                                            + " URL ("
                                            + wording.updateAddressCommand()
                                            + "), or remove member $2 if it was replaced"),
                    new Kind(
                            "member id is unknown: this member knows (?<known>.*), the peer says"
                                    + " (?<id>.*)",
                            "the peer does not know this member ($2), only [$1]",
                            wording ->
                                    "this ends when both have caught up; if it lasts, check that"
                                        + " member $2 is in the member list, with a reachable peer"
                                        + " URL"),
                    new Kind(
                            "the certificate of (.*) is not for a host where member (?<id>.*) is"
                                    + " reached",
                            "this member's certificate ($1) is not for the host of its peer URLs",
                            wording ->
                                    "give member $2 a peer certificate that names that host"
                                            + (wording.canUpdateAddress()
                                                    ? ", or correct its peer URLs ("
                                                            + wording.updateAddressCommand()
                                                            + ")"
                                                    : "")),
                    new Kind(
                            "member (?<id>\\p{XDigit}+) is too (?:old|new): .*",
                            "$0",
                            wording -> "see docs/operate/upgrade.md"),
                    new Kind(
                            "member (?<id>\\p{XDigit}+) was removed from the cluster.*",
                            "the peer reports that this member was removed from the cluster",
                            wording -> "if the member list no longer has $1, stop that member"));

    /** Any other description names at most the member that it starts with. */
    private static final Pattern OTHER_KIND = Pattern.compile("member (?<id>\\p{XDigit}+) .*");

    private HandshakeErrors() {}

    /** Describes the refusal of a removed member. */
    static String removed(ServerId member, long commitIndex) {
        return "member %s was removed from the cluster (as of committed index %s)"
                .formatted(member, Long.toString(commitIndex));
    }

    /** The index that {@link #removed} wrote, or {@link MembershipView#NO_INDEX}. */
    static long removedAt(String description) {
        Matcher matcher = REMOVED_AT.matcher(description);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : MembershipView.NO_INDEX;
    }

    static String otherIncarnation(ServerId member, long known, long claimed) {
        return "incarnation of member %s differs: this member has %x, the peer says %x"
                .formatted(member, known, claimed);
    }

    /** Describes a field of the hello that does not fit the refusing member's. */
    public static String mismatch(String field, String ours, String theirs) {
        return field + " differs: this member has " + ours + ", the peer says " + theirs;
    }

    /** Describes a ruling other than an acceptance. */
    static String describe(Ruling ruling, Hello hello, long knownIncarnation) {
        return switch (ruling) {
            case Ruling.Accepted ignored -> throw new IllegalArgumentException("not a refusal");
            case Ruling.Deferred(String reason) -> reason;
            case Ruling.Readmitted ignored -> "this member is re-admitted, and has to reconnect";
            case Ruling.Refused(var cause, var readmission, var byLeader) ->
                    cause == Ruling.Cause.OTHER_INCARNATION
                            ? otherIncarnation(hello.from(), knownIncarnation, hello.incarnation())
                            : "the data directory of member %s is refused: %s"
                                    .formatted(hello.from(), RefusalAdvice.evidence(cause));
        };
    }

    /** Describes a member whose release is from before 0.8.0. */
    public static String beforeOldestPeer(ServerId member, String release) {
        return ("member %s is too old: %s is older than 0.8.0; upgrade all members to 0.8.0 first,"
                        + " or stop them all and start them with the new release")
                .formatted(member, release.isEmpty() ? "its release" : "its release " + release);
    }

    /**
     * Whether a refusal is usual on a host, which starts and deletes its replicas as their
     * membership changes. A replica that knows itself to be refused has logged why.
     */
    public static boolean isRoutineOnHost(String description) {
        return isOtherMembership(description) || isAlreadyRefused(description);
    }

    static boolean isOtherCluster(String description) {
        return OTHER_CLUSTER.matcher(description).matches();
    }

    /** Whether the refusal can stem from a membership change that only one side knows yet. */
    private static boolean isOtherMembership(String description) {
        return OTHER_MEMBERSHIP.matcher(description).matches();
    }

    /** Whether the caller has said itself that its directory is refused. */
    private static boolean isAlreadyRefused(String description) {
        return description.endsWith(
                " is refused: " + RefusalAdvice.evidence(Ruling.Cause.ALREADY_REFUSED));
    }

    public static boolean isOtherHistory(String description) {
        return description.equals(OTHER_HISTORY);
    }

    static boolean isOtherIncarnation(String description) {
        return INCARNATION.matcher(description).matches();
    }

    /** The message for the log of the member that refuses. */
    public static String forRefuser(String description, Wording wording) {
        return explain(description, wording, kind -> "$0", "%s");
    }

    /** The message for the log of the member that was refused. */
    public static String forRefused(String description, Wording wording) {
        return explain(description, wording, Kind::forRefused, "the peer answered \"%s\"");
    }

    private static String explain(
            String description,
            Wording wording,
            Function<Kind, String> cause,
            String formatOfUnknown) {
        String line = LogText.sanitize(description);
        for (Kind kind : KINDS) {
            Matcher matcher = kind.description().matcher(line);
            if (matcher.matches()) {
                String explanation = cause.apply(kind) + "; " + kind.nextStep().apply(wording);
                return matcher.reset(withIds(matcher, wording)).replaceFirst(explanation);
            }
        }
        Matcher other = OTHER_KIND.matcher(line);
        return formatOfUnknown.formatted(other.matches() ? withIds(other, wording) : line);
    }

    /** The matched description, with the product's ids in place of the wire's hexadecimal ones. */
    private static String withIds(Matcher match, Wording wording) {
        StringBuilder text = new StringBuilder(match.group());
        for (int group : new TreeSet<>(match.namedGroups().values()).reversed()) {
            String ids =
                    WIRE_ID.matcher(match.group(group))
                            .replaceAll(id -> wording.id(Long.parseUnsignedLong(id.group(), 16)));
            text.replace(match.start(group), match.end(group), ids);
        }
        return text.toString();
    }
}
