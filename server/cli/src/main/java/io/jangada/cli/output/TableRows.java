package io.jangada.cli.output;

import io.jangada.api.internal.ByteSize;
import io.jangada.cli.output.ResultPrinter.EndpointHash;
import io.jangada.cli.output.ResultPrinter.EndpointHealth;
import io.jangada.cli.output.ResultPrinter.EndpointStatus;
import io.jangada.cli.text.ByteText;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.client.VersionedStatus;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Builds the rows of member and endpoint listings, which the table format draws and the simple
 * format joins with commas. All cells are {@link ByteText}.
 */
final class TableRows {

    static final List<String> MEMBER_COLUMNS =
            List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");

    private static final List<String> STATUS_COLUMNS =
            List.of(
                    "ENDPOINT",
                    "ID",
                    "VERSION",
                    "STORAGE VERSION",
                    "DB SIZE",
                    "IN USE",
                    "PERCENTAGE NOT IN USE",
                    "QUOTA",
                    "IS LEADER",
                    "IS LEARNER",
                    "RAFT TERM",
                    "RAFT INDEX",
                    "RAFT APPLIED INDEX",
                    "ERRORS",
                    "DOWNGRADE TARGET VERSION",
                    "DOWNGRADE ENABLED");

    /** These follow etcdctl's columns, so that those keep their positions. */
    private static final List<String> VERSION_COLUMNS =
            List.of("JANGADA VERSION", "CLUSTER VERSION", "MAX CLUSTER VERSION");

    static final List<String> HASH_COLUMNS = List.of("ENDPOINT", "HASH", "HASH REVISION");

    static final List<String> HEALTH_COLUMNS = List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR");

    private TableRows() {}

    static List<List<String>> members(Members result) {
        return result.members().stream().map(TableRows::member).toList();
    }

    private static List<String> member(Members.Member member) {
        return List.of(
                Long.toHexString(member.id()),
                member.name().isEmpty() ? "unstarted" : "started",
                ByteText.of(member.name()),
                ByteText.of(String.join(",", member.peerUrls())),
                ByteText.of(String.join(",", member.clientUrls())),
                Boolean.toString(member.learner()));
    }

    static List<String> statusColumns(List<EndpointStatus> results) {
        return hasVersions(results) ? concat(STATUS_COLUMNS, VERSION_COLUMNS) : STATUS_COLUMNS;
    }

    static List<List<String>> statuses(List<EndpointStatus> results) {
        boolean hasVersions = hasVersions(results);
        return results.stream()
                .map(result ->
                        hasVersions
                                ? concat(status(result), versions(result.versioned()))
                                : status(result))
                .toList();
    }

    /** The listing of an etcd cluster has only etcdctl's columns. */
    private static boolean hasVersions(List<EndpointStatus> results) {
        return results.stream().anyMatch(result -> result.versioned().hasVersions());
    }

    private static List<String> versions(VersionedStatus status) {
        if (!status.hasVersions()) {
            return Collections.nCopies(VERSION_COLUMNS.size(), "");
        }
        return List.of(
                ByteText.of(status.jangadaVersion()),
                Integer.toString(status.clusterVersion()),
                Integer.toString(status.maxClusterVersion()));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static List<String> status(EndpointStatus result) {
        MemberStatus status = result.status();
        return List.of(
                result.endpoint(),
                Long.toHexString(status.header().memberId()),
                ByteText.of(status.version()),
                ByteText.of(status.storageVersion()),
                ByteSize.format(status.dbSize()),
                ByteSize.format(status.dbSizeInUse()),
                percentNotInUse(status) + "%",
                ByteSize.format(status.dbSizeQuota()),
                Boolean.toString(status.leader() == status.header().memberId()),
                Boolean.toString(status.learner()),
                Long.toUnsignedString(status.raftTerm()),
                Long.toUnsignedString(status.raftIndex()),
                Long.toUnsignedString(status.raftAppliedIndex()),
                ByteText.of(String.join(", ", status.errors())),
                ByteText.of(status.downgradeTargetVersion()),
                Boolean.toString(status.downgradeEnabled()));
    }

    private static long percentNotInUse(MemberStatus status) {
        return status.dbSize() == 0 ? 0 : 100 - status.dbSizeInUse() * 100 / status.dbSize();
    }

    static List<List<String>> hashes(List<EndpointHash> results) {
        return results.stream()
                .map(result ->
                        List.of(
                                result.endpoint(),
                                Long.toString(result.hash().value()),
                                Long.toString(result.hash().revision())))
                .toList();
    }

    static List<List<String>> healths(List<EndpointHealth> results) {
        return results.stream()
                .map(health ->
                        List.of(
                                health.endpoint(),
                                Boolean.toString(health.error() == null),
                                ByteText.formatDuration(health.tookNanos()),
                                Objects.requireNonNullElse(health.error(), "")))
                .toList();
    }
}
