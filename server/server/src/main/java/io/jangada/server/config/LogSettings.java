package io.jangada.server.config;

import java.util.List;
import java.util.Locale;

/**
 * The level, format and outputs of the server's log.
 *
 * @param level applies to Jangada's own loggers
 * @param json whether each line is a JSON object with etcd's field names
 * @param outputs {@code stderr}, {@code stdout}, or file names
 */
public record LogSettings(String level, boolean json, List<String> outputs) {
    /** etcd's names for the default output, which is stderr here. */
    private static final List<String> STDERR_ALIASES = List.of("default", "systemd/journal");

    private static final String STDERR = "stderr";

    public static LogSettings of(Flags flags) throws StartupException {
        String format = flags.get(ServerFlags.LOG_FORMAT);
        List<String> outputs =
                flags.list(ServerFlags.LOG_OUTPUTS).stream()
                        .map(name -> STDERR_ALIASES.contains(name) ? STDERR : name)
                        .map(name -> name.replaceFirst("^file://(localhost)?/", "/"))
                        .distinct()
                        .toList();
        return new LogSettings(
                flags.get(ServerFlags.LOG_LEVEL),
                format.equals("json"),
                outputs.isEmpty() ? List.of(STDERR) : outputs);
    }

    static String parseLevel(FlagValue value) throws StartupException {
        return switch (value.text().toLowerCase(Locale.ROOT)) {
            case "warning" -> "warn";
            case "dpanic", "panic", "fatal" -> "error";
            default -> value.oneOf("debug", "info", "warn", "error", "panic", "fatal");
        };
    }
}
