package io.jangada.server.config;

import java.util.List;
import java.util.Locale;

/**
 * One occurrence of a setting on the command line, in the environment or in the configuration file.
 *
 * @param name the flag's canonical name, without the dashes
 * @param origin the flag, variable or key, as a message names it
 * @param items the items of a list whose items may contain a comma; otherwise empty
 */
record Setting(String name, String text, String origin, List<String> items) {
    Setting(String name, String text, String origin) {
        this(name, text, origin, List.of());
    }

    boolean hasSameValue(Setting other) {
        return comparableText().equals(other.comparableText());
    }

    private String comparableText() {
        if (!KnownFlags.isSwitch(name)) {
            return text.replaceAll(",\\s+", ",");
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "1", "t" -> "true";
            case "false", "0", "f" -> "false";
            default -> text;
        };
    }

    /** Names no value, because one may be a password. */
    StartupException conflictWith(Setting other) {
        return new StartupException(
                origin.equals(other.origin)
                        ? origin + " is given twice with different values; keep one"
                        : "%s and %s give different values; remove one"
                                .formatted(origin, other.origin));
    }
}
