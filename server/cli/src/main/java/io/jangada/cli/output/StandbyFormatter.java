package io.jangada.cli.output;

import static io.jangada.cli.output.JsonObjectWriter.object;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.jangadapb.StandbyRejoinResponse;
import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.api.jangadapb.StandbyVerifyResponse;
import io.jangada.cli.text.ByteText;
import io.jangada.client.Watch;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats the results of the {@code standby} commands as {@link ByteText}. */
public final class StandbyFormatter {
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]+");

    /**
     * What {@code standby rejoin} has saved.
     *
     * @param changes lists the changes after {@code sharedRevision}; null if that is unknown
     * @param compactRevision the list lacks the changes before this revision; 0 if it is complete
     */
    public record Saved(
            Path backup,
            long revision,
            long sharedRevision,
            @Nullable Path changes,
            long count,
            long compactRevision) {}

    private StandbyFormatter() {}

    public static String status(StandbyStatusResponse status) {
        List<String> lines = new ArrayList<>();
        lines.add("state: " + status.getState());
        if (status.getState().equals("fenced")) {
            lines.add("successor: " + status.getSource());
            lines.add("revision: " + status.getRevision());
            return join(lines);
        }
        lines.add("source: " + status.getSource());
        lines.add("revision: " + status.getRevision());
        lines.add("source revision: " + status.getSourceRevision());
        lines.add(
                String.format(
                        Locale.ROOT,
                        "lag: %d revisions, %.1f s",
                        lagRevisions(status),
                        status.getLagMillis() / 1000.0));
        if (status.getState().equals("copying")) {
            lines.add("copied: " + status.getCopiedBytes() + " bytes");
        }
        if (!status.getProblem().isEmpty()) {
            lines.add("problem: " + status.getProblem());
        }
        return join(lines);
    }

    /** A promoted cluster has no lag, even if a forced promotion has left revisions behind. */
    private static long lagRevisions(StandbyStatusResponse status) {
        return status.getState().equals("promoted")
                ? 0
                : Math.max(0, status.getSourceRevision() - status.getRevision());
    }

    public static String comparison(StandbyVerifyResponse result) {
        String at = " at revision " + result.getRevision() + ": ";
        return line(
                result.getDifference().isEmpty()
                        ? "equal"
                                + at
                                + result.getKeys()
                                + " keys, "
                                + result.getLeases()
                                + " leases, "
                                + result.getUsers()
                                + " users, "
                                + result.getRoles()
                                + " roles"
                        : "different" + at + result.getDifference());
    }

    public static String promotion(StandbyStatusResponse status) {
        boolean isForced = status.getBumpedRevision() != 0;
        String outcome =
                isForced
                        ? forcedPromotion(status)
                        : line(
                                "promoted at revision "
                                        + status.getRevision()
                                        + "; the cluster now takes writes");
        if (status.getSource().isEmpty()) {
            return outcome;
        }
        // Release 0.7.0 neither fences nor reports a first revision.
        boolean isFenced = !isForced && status.getFirstRevision() != 0;
        return outcome
                + line("keep all writers off the old source " + status.getSource())
                + line(
                        (!isFenced
                                        ? "it is not fenced"
                                        : status.getProblem().isEmpty()
                                                ? "it is fenced"
                                                : "its fence has not held")
                                + "; point the clients here, then stop it or, if it is Jangada, run"
                                + " \"jangada standby rejoin\" there")
                + (status.getProblem().isEmpty() ? "" : line("problem: " + status.getProblem()));
    }

    public static String switchover(StandbyStatusResponse status) {
        return line(
                        "switched over at revision "
                                + status.getRevision()
                                + "; the cluster now takes writes")
                + line(
                        "the old source "
                                + status.getSource()
                                + " is its standby; point the clients here");
    }

    public static String cancellation(StandbyStatusResponse status) {
        return line(
                "no promotion is in progress, and this standby does not fence "
                        + status.getSource());
    }

    public static String saved(Saved saved) {
        List<String> lines = new ArrayList<>();
        lines.add("saved a backup of revision " + saved.revision() + " to " + saved.backup());
        lines.add(
                saved.changes() == null
                        ? "it is not known where the clusters have parted; compare them with"
                                + " \"jangada diff\""
                        : "saved "
                                + saved.count()
                                + (saved.count() == 1 ? " change" : " changes")
                                + " after revision "
                                + saved.sharedRevision()
                                + " to "
                                + saved.changes());
        if (saved.compactRevision() != 0) {
            lines.add(
                    "the list lacks the compacted changes before revision "
                            + saved.compactRevision()
                            + "; the backup has their result");
        }
        return join(lines);
    }

    public static String rejoin(StandbyRejoinResponse result, String source) {
        return line(
                "the cluster is now a standby of "
                        + source
                        + (result.getNeedsCopy()
                                ? ", and takes a new copy"
                                : ", and needs no copy"));
    }

    public static String json(StandbyRejoinResponse result, @Nullable Saved saved) {
        JsonObjectWriter json =
                withHeader(result.getHeader())
                        .raw("revision", result.getRevision())
                        .raw("shared_revision", result.getSharedRevision())
                        .raw("needs_copy", result.getNeedsCopy());
        if (saved != null) {
            json =
                    json.string("backup_file", saved.backup().toString())
                            .string("changes_file", Objects.toString(saved.changes(), ""))
                            .number("changes", saved.count())
                            .number("compact_revision", saved.compactRevision());
        }
        return json + "\n";
    }

    /** Returns one line of a list of changes. */
    public static String json(Watch.Event event) {
        boolean isPut = event.kind() == Watch.Kind.PUT;
        JsonObjectWriter json =
                withText(
                        object().raw("revision", event.kv().modRevision())
                                .string("type", isPut ? "put" : "delete"),
                        "key",
                        event.kv().key());
        return (isPut
                        ? withText(json, "value", event.kv().value())
                                .number("lease", event.kv().lease())
                        : json)
                + "\n";
    }

    private static JsonObjectWriter withText(JsonObjectWriter json, String name, ByteString bytes) {
        return bytes.isValidUtf8()
                ? json.raw(name, JsonObjectWriter.quote(bytes.toStringUtf8()))
                : json.bytes(name + "_base64", bytes);
    }

    private static String forcedPromotion(StandbyStatusResponse status) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "promoted by force after revision "
                        + status.getRevision()
                        + "; the revision is now "
                        + status.getBumpedRevision());
        if (status.getSourceRevision() > status.getRevision()) {
            lines.add(
                    "may be missing: the source's revisions "
                            + (status.getRevision() + 1)
                            + " to "
                            + status.getSourceRevision());
        }
        lines.add(
                status.getSyncedMillis() == 0
                        ? "may be missing: whatever else the source took; no time is known at"
                                + " which the standby had everything"
                        : "may be missing: whatever the source took after "
                                + Instant.ofEpochMilli(status.getSyncedMillis()));
        lines.add("may be missing: recent changes of leases and users");
        return join(lines);
    }

    public static String json(StandbyStatusResponse status) {
        return withHeader(status.getHeader())
                        .string("state", status.getState())
                        .string("source", status.getSource())
                        .raw("revision", status.getRevision())
                        .raw("source_revision", status.getSourceRevision())
                        .number("synced_millis", status.getSyncedMillis())
                        .raw("lag_millis", status.getLagMillis())
                        .string("problem", status.getProblem())
                        .number("copied_bytes", status.getCopiedBytes())
                        .number("bumped_revision", status.getBumpedRevision())
                        .number("first_revision", status.getFirstRevision())
                + "\n";
    }

    public static String json(StandbyVerifyResponse result) {
        return withHeader(result.getHeader())
                        .raw("revision", result.getRevision())
                        .raw("keys", result.getKeys())
                        .string("difference", result.getDifference())
                        .number("leases", result.getLeases())
                        .number("users", result.getUsers())
                        .number("roles", result.getRoles())
                + "\n";
    }

    private static JsonObjectWriter withHeader(ResponseHeader header) {
        return object().raw(
                        "header",
                        object().unsigned("cluster_id", header.getClusterId())
                                .unsigned("member_id", header.getMemberId())
                                .number("revision", header.getRevision())
                                .unsigned("raft_term", header.getRaftTerm()));
    }

    /** Escapes what a terminal would interpret, because a server's text can hold any key's name. */
    public static String printable(String characters) {
        return ByteText.of(
                UNPRINTABLE
                        .matcher(characters)
                        .replaceAll(match -> Matcher.quoteReplacement(escape(match.group()))));
    }

    private static String escape(String characters) {
        String quoted = ByteText.quote(ByteText.of(characters));
        return quoted.substring(1, quoted.length() - 1);
    }

    private static String line(String characters) {
        return printable(characters) + "\n";
    }

    private static String join(List<String> lines) {
        return String.join("", lines.stream().map(StandbyFormatter::line).toList());
    }
}
