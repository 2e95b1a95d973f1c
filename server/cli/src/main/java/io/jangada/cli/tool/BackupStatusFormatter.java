package io.jangada.cli.tool;

import io.jangada.api.internal.AsciiTable;
import io.jangada.api.internal.ByteSize;
import io.jangada.backup.SnapshotStatus;

import java.util.List;

/**
 * Formats the output of {@code snapshot status} as etcdutl does. A snapshot of etcd before 3.6 has
 * no version, and the tools of its release print none.
 */
final class BackupStatusFormatter {
    static final List<String> FORMATS = List.of("simple", "json", "table", "fields");

    private static final List<String> COLUMNS =
            List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION");

    private BackupStatusFormatter() {}

    /** Returns the status in one of the {@link #FORMATS}, with a final line break. */
    static String format(SnapshotStatus status, String format) {
        long hash = Integer.toUnsignedLong(status.hash());
        String version = status.version();
        return switch (format) {
            case "json" ->
                    "{\"hash\":%s,\"revision\":%s,\"totalKey\":%s,\"totalSize\":%s%s}\n"
                            .formatted(
                                    hash,
                                    status.revision(),
                                    status.keys(),
                                    status.bytes(),
                                    version.isEmpty() ? "" : ",\"version\":\"" + version + "\"");
            case "fields" ->
                    """
                    "Hash" : %s
                    "Revision" : %s
                    "Keys" : %s
                    "Size" : %s
                    """
                                    .formatted(
                                            hash, status.revision(), status.keys(), status.bytes())
                            + (version.isEmpty() ? "" : "\"Version\" : " + version + "\n");
            case "table" -> table(row(status));
            default -> String.join(", ", row(status)) + "\n";
        };
    }

    private static List<String> row(SnapshotStatus status) {
        List<String> row =
                List.of(
                        Integer.toHexString(status.hash()),
                        Long.toString(status.revision()),
                        Long.toString(status.keys()),
                        ByteSize.format(status.bytes()),
                        status.version());
        return status.version().isEmpty() ? row.subList(0, row.size() - 1) : row;
    }

    private static String table(List<String> row) {
        return AsciiTable.format(COLUMNS.subList(0, row.size()), List.of(row), String::length);
    }
}
