package io.jangada.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses the server's command line. The syntax is etcd's: {@code --name value} or {@code
 * --name=value}, with one dash or two, and a boolean flag without a value is true.
 */
final class Arguments {
    /** Includes the dashes of word processors, and excludes negative numbers. */
    private static final Pattern FLAG_LIKE = Pattern.compile("\\s*[\\p{Pd}\\u2212]+\\p{L}");

    private static final String VERSION = ServerFlags.VERSION.name();

    private Arguments() {}

    /** Returns the flags in their order, with repeated ones. */
    static List<Setting> parse(List<String> arguments) throws StartupException {
        List<Setting> settings = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.equals("--") && i + 1 == arguments.size()) {
                break; // "--" ends the flags, and etcd accepts no arguments after it.
            }
            String bare = argument.replaceFirst("^--?", "");
            if (bare.equals(argument) || bare.isEmpty()) {
                throw notAFlag(argument, i == 0 ? "" : arguments.get(i - 1));
            }
            String[] parts = bare.split("=", 2);
            String name = KnownFlags.canonicalName(parts[0]);
            if (!KnownFlags.isKnown(name) && !name.equals(VERSION)) {
                throw new StartupException(
                        "unknown flag --"
                                + name
                                + KnownFlags.nearest(name)
                                        .map(flag -> "; did you mean --" + flag + "?")
                                        .orElse(""));
            }
            String flag = "--" + parts[0];
            if (parts.length == 2) {
                settings.add(new Setting(name, parts[1], flag));
            } else if (KnownFlags.isSwitch(name) || name.equals(VERSION)) {
                settings.add(new Setting(name, "true", flag));
            } else {
                settings.add(new Setting(name, value(flag, arguments, ++i), flag));
            }
        }
        return settings;
    }

    private static String value(String flag, List<String> arguments, int at)
            throws StartupException {
        if (at == arguments.size()) {
            throw new StartupException(flag + " needs a value");
        }
        String next = arguments.get(at);
        if (FLAG_LIKE.matcher(next).lookingAt()) {
            throw new StartupException(
                    "%s needs a value, but %s follows it; write %1$s=VALUE"
                            .formatted(flag, next.split("=", 2)[0]));
        }
        return next;
    }

    private static StartupException notAFlag(String argument, String previous) {
        String advice = "";
        if (FLAG_LIKE.matcher(argument).lookingAt()) {
            advice = "; start it with two ASCII hyphens";
        } else if (previous.startsWith("-")
                && KnownFlags.isSwitch(
                        KnownFlags.canonicalName(previous.replaceFirst("^--?", "")))) {
            advice = "; %s takes a value only as in %1$s=false".formatted(previous);
        }
        return new StartupException("\"" + argument + "\" is not a flag" + advice);
    }
}
