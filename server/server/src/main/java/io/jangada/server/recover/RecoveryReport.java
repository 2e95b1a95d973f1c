package io.jangada.server.recover;

import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.raft.ServerId;
import io.jangada.server.recover.Advice.Way;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes the copies, the advice and its loss for the operator. */
public final class RecoveryReport {
    private RecoveryReport() {}

    /** Returns the lines about one copy. */
    public static List<String> describe(Copy copy) {
        List<String> lines = new ArrayList<>(List.of(printable(copy.name())));
        lines.add(
                field(
                        "state",
                        copy.state().text()
                                + (copy.detail().isEmpty() ? "" : ": " + copy.detail())));
        Copy.Contents contents = copy.contents();
        if (contents != null) {
            lines.add(field("history", describe(contents.histories())));
            if (copy.hasPendingFork()) {
                lines.add(
                        field(
                                "recovery",
                                copy.requirePendingFork().cause().text()
                                        + ", and has not served since"));
            }
            lines.add(field("revision", Long.toString(contents.revision())));
            lines.add(
                    field(
                            "cluster",
                            contents.clusterId() == 0
                                    ? "not recorded"
                                    : Long.toHexString(contents.clusterId())));
        }
        Copy.Member member = copy.member();
        if (member != null) {
            int voters = member.configuration().voters().size();
            lines.add(
                    field(
                            "member",
                            member.id()
                                    + member.self()
                                            .map(self ->
                                                    self.name().isEmpty()
                                                            ? ""
                                                            : " (" + self.name() + ")")
                                            .orElse("")
                                    + (voters == 0 ? "" : "; voters: " + voters)));
            if (copy.kind() == Copy.Kind.DIRECTORY) {
                lines.add(
                        field(
                                "log",
                                copy.hasPendingFork()
                                        ? "rewritten by the recovery; not comparable with other"
                                                + " logs"
                                        : "term %d, index %d"
                                                .formatted(member.term(), member.index())));
            }
        }
        return lines;
    }

    private static String describe(Histories histories) {
        History current = histories.current();
        if (current == null) {
            return "none recorded";
        }
        Instant began = Instant.ofEpochMilli(current.timeMillis()).truncatedTo(ChronoUnit.SECONDS);
        return "%s, %s at %s".formatted(current.name(), current.cause().text(), began)
                + (current.parentId() == 0
                        ? ""
                        : "; left %016x after revision %d"
                                .formatted(current.parentId(), current.forkRevision()));
    }

    /** Returns the lines that say what to do, why, and what that loses. */
    public static List<String> describe(Advice advice, List<Copy> copies) {
        Copy source = advice.source();
        String name = source == null ? "" : printable(source.name());
        String way =
                switch (advice.way()) {
                    case NOTHING -> "nothing to do";
                    case WAIT -> "wait";
                    case STOP -> "wait, or stop the members that run";
                    case FINISH -> "finish the recovery of " + name;
                    case REPAIR -> "repair " + name;
                    case FORCE ->
                            (source != null && source.state() == Copy.State.DAMAGED
                                            ? "repair and force "
                                            : "force ")
                                    + name;
                    case RESTORE -> "restore " + name;
                    case UNDECIDED -> "none";
                };
        List<String> lines =
                new ArrayList<>(List.of("Advice: " + way, field("why", advice.reason())));
        List<Copy> relevant = new ArrayList<>();
        for (Copy copy : copies) {
            if (!copy.equals(source) && Lineage.isSetAside(copy, copies)) {
                lines.add(
                        field(
                                "ignores",
                                copy.name()
                                        + ", which an earlier recovery or another cluster has"
                                        + " left"));
            } else {
                relevant.add(copy);
            }
        }
        if (source != null) {
            losses(advice.way(), source, relevant).forEach(loss -> lines.add(field("loses", loss)));
            copies.stream()
                    .filter(copy -> isRival(copy, source))
                    .forEach(copy ->
                            lines.add(
                                    field(
                                            "beware",
                                            "%s is already %s, and would serve on its own. Move it away."
                                                    .formatted(
                                                            copy.name(),
                                                            copy.requirePendingFork()
                                                                    .cause()
                                                                    .text()))));
        }
        if (source != null && advice.way().changesData()) {
            String unseen = unseenVoters(source, copies);
            if (!unseen.isEmpty()) {
                lines.add(
                        field(
                                "not seen",
                                unseen
                                        + ". If a majority can return, wait for it. If one has its"
                                        + " directory, run this there too, and take the log with"
                                        + " the highest term, then index."));
            }
        }
        return lines;
    }

    private static boolean isRival(Copy copy, Copy source) {
        return copy.hasPendingFork()
                && !copy.equals(source)
                && (copy.clusterId() != source.clusterId() || copy.isSameMember(source));
    }

    private static List<String> losses(Way way, Copy source, List<Copy> copies) {
        boolean forks = way.changesData() || way == Way.FINISH;
        List<String> losses = new ArrayList<>();
        for (Copy copy : copies) {
            if (forks
                    && (copy.state() == Copy.State.UNREAD
                            || copy.state() == Copy.State.DISCARDED)) {
                losses.add("whatever only " + copy.name() + " has");
            }
            if (forks && copy.isIncompleteBackup()) {
                losses.add("whatever the damaged or missing files of " + copy.name() + " had");
            }
            if (way == Way.WAIT
                    && (copy.state() == Copy.State.UNREAD || copy.isIncompleteBackup())) {
                losses.add(
                        "if the disks were rolled back, whatever only %s has, which could not be compared"
                                .formatted(copy.name()));
            }
            // The members of a cluster that goes on agree on their log by themselves.
            if (copy.contents() == null || (!forks && copy.clusterId() == source.clusterId())) {
                continue;
            }
            long lost = Lineage.revisionsLost(copy, source);
            if (lost > 0) {
                losses.add(
                        "%d revision%s that %s has, up to %d"
                                .formatted(
                                        lost, lost == 1 ? "" : "s", copy.name(), copy.revision()));
            }
            if (source.kind() != Copy.Kind.ENDPOINT
                    && copy.authRevision() > source.authRevision()) {
                losses.add("changes of users and roles that " + copy.name() + " has");
            }
        }
        if (forks) {
            losses.add(
                    "any write after revision "
                            + source.revision()
                            + (losses.isEmpty() ? "; no other copy here shows one" : ""));
        }
        return losses.isEmpty() ? List.of("nothing") : losses;
    }

    private static String unseenVoters(Copy source, List<Copy> copies) {
        List<Copy.Member> members =
                copies.stream()
                        .filter(copy ->
                                copy.member() != null
                                        && copy.contents() != null
                                        && (source.isBackup()
                                                || copy.clusterId() == source.clusterId()))
                        .map(Copy::requireMember)
                        .toList();
        if (members.isEmpty()) {
            return "any member";
        }
        Set<ServerId> seen = members.stream().map(Copy.Member::id).collect(Collectors.toSet());
        // A backup lists no members, and in etcd's format does not name its cluster.
        return (source.isBackup() ? members : List.of(source.requireMember()))
                .stream()
                        .flatMap(member ->
                                member.peers().stream()
                                        .filter(peer ->
                                                member.configuration().isVoter(peer.id())
                                                        && !seen.contains(peer.id())))
                        .map(Copy.Peer::nameOrId)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
    }

    private static String field(String label, String text) {
        return "  %-9s %s".formatted(label, printable(text));
    }

    /** Names and errors come from files and servers, and must not steer the terminal. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
