package io.jangada.client.cli.output;

import static io.jangada.client.cli.output.JsonObjectWriter.object;

import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.jangadapb.StandbyStatusResponse;
import io.jangada.api.jangadapb.StandbyVerifyResponse;
import io.jangada.client.cli.text.ByteText;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats the results of the {@code standby} commands as {@link ByteText}. */
public final class StandbyFormatter {
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]+");

    private StandbyFormatter() {}

    public static String status(StandbyStatusResponse status) {
        List<String> lines = new ArrayList<>();
        lines.add("state: " + status.getState());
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
                        ? "equal" + at + result.getKeys() + " keys"
                        : "different" + at + result.getDifference());
    }

    public static String promotion(StandbyStatusResponse status) {
        String outcome =
                status.getBumpedRevision() != 0
                        ? forcedPromotion(status)
                        : line(
                                "promoted at revision "
                                        + status.getRevision()
                                        + "; the cluster now takes writes");
        return outcome + line("keep all writers off the old source " + status.getSource());
    }

    private static String forcedPromotion(StandbyStatusResponse status) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "promoted by force after revision "
                        + status.getRevision()
                        + "; the revision is now "
                        + status.getBumpedRevision()
                        + ", and the history is compacted");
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
                + "\n";
    }

    public static String json(StandbyVerifyResponse result) {
        return withHeader(result.getHeader())
                        .raw("revision", result.getRevision())
                        .raw("keys", result.getKeys())
                        .string("difference", result.getDifference())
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
