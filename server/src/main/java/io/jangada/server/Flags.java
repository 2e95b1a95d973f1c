package io.jangada.server;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What was asked for on the command line and in the environment, as text. Read the way etcd reads
 * it: {@code --name value}, {@code --name=value}, one dash or two, a switch without a value is
 * true, the last of two wins, an empty value is none; {@code ETCD_NAME} in the environment counts
 * where the flag is absent. Where a configuration file is named, nothing but what is in it counts.
 *
 * @param values by the flag's name, without the dashes
 * @param warnings one line each, for the log
 */
record Flags(SortedMap<String, String> values, List<String> warnings) {
    Flags {
        values = new TreeMap<>(values);
        warnings = List.copyOf(warnings);
    }

    /** The value of a flag, or {@code fallback}. */
    String text(String name, String fallback) {
        return values.getOrDefault(name, fallback);
    }

    boolean given(String name) {
        return values.containsKey(name);
    }

    /** Of one that is true or false, and false unless it was given. */
    boolean on(String name) throws CannotStart {
        return on(name, false);
    }

    /** The same, and {@code usually} unless it was given. */
    boolean on(String name, boolean usually) throws CannotStart {
        String text = text(name, "" + usually).toLowerCase(Locale.ROOT);
        return switch (text) {
            case "true", "1", "t" -> true;
            case "false", "0", "f" -> false;
            default ->
                    throw new CannotStart(
                            "--" + name + ": \"" + text + "\" is neither true nor false");
        };
    }

    /** What stands between commas; empty if it was not given. */
    List<String> list(String name) {
        return Arrays.stream(text(name, "").split(",", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    static Flags read(List<String> arguments, Map<String, String> environment) throws CannotStart {
        List<String> warnings = new ArrayList<>();
        SortedMap<String, String> values = fromEnvironment(environment, warnings);
        values.putAll(fromArguments(arguments));
        values.values().removeIf(String::isEmpty);
        String file = values.remove(KnownFlags.CONFIG_FILE);
        if (file != null) {
            if (!values.isEmpty()) {
                warnings.add("flags and ETCD_* variables beside --config-file have no effect");
            }
            values = fromFile(file, warnings);
        }
        for (String name : new TreeSet<>(values.keySet())) {
            if (KnownFlags.FINDS_MEMBERS.contains(name) && !values.containsKey("initial-cluster")) {
                // Each would begin as a cluster of its own.
                throw new CannotStart(
                        "--" + name + " finds no members here: give them by --initial-cluster");
            }
            if (!KnownFlags.obeys(name)) {
                values.remove(name);
                warnings.add("--" + name + " is accepted and has no effect");
            }
        }
        return new Flags(values, warnings);
    }

    private static SortedMap<String, String> fromEnvironment(
            Map<String, String> environment, List<String> warnings) {
        SortedMap<String, String> values = new TreeMap<>();
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            if (!variable.getKey().startsWith("ETCD_") || variable.getValue().isEmpty()) {
                continue;
            }
            String name = flagOf(variable.getKey());
            if (KnownFlags.knows(name)) {
                values.put(name, variable.getValue());
            } else {
                warnings.add("environment variable " + variable.getKey() + " is not known");
            }
        }
        return values;
    }

    private static SortedMap<String, String> fromFile(String file, List<String> warnings)
            throws CannotStart {
        SortedMap<String, String> written = ConfigFile.read(file);
        written.values().removeIf(String::isEmpty);
        SortedMap<String, String> values = new TreeMap<>();
        written.forEach((key, value) -> {
            String name = KnownFlags.settled(key);
            if (!KnownFlags.knows(name) || name.equals(KnownFlags.CONFIG_FILE)) {
                warnings.add(key + " in " + file + " is not known");
            } else {
                values.put(name, fromYaml(name, value));
            }
        });
        if (values.containsKey("listen-client-urls")) {
            // Only on the command line and in the environment the one asks for the other, in etcd.
            values.putIfAbsent("advertise-client-urls", Config.CLIENT_URL);
        }
        return values;
    }

    /** As etcd reads it there: a plain number is a time, and there are more words for true. */
    private static String fromYaml(String name, String value) {
        if (KnownFlags.isTime(name) && value.matches("[0-9]+")) {
            return value + "ns";
        }
        if (!KnownFlags.isSwitch(name)) {
            return value;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "yes", "y", "on" -> "true";
            case "no", "n", "off" -> "false";
            default -> value;
        };
    }

    private static String flagOf(String variable) {
        String name = variable.substring("ETCD_".length()).toLowerCase(Locale.ROOT);
        return KnownFlags.settled(name.replace('_', '-'));
    }

    private static SortedMap<String, String> fromArguments(List<String> arguments)
            throws CannotStart {
        SortedMap<String, String> values = new TreeMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            String bare = argument.replaceFirst("^--?", "");
            if (bare.equals(argument) || bare.isEmpty()) {
                throw new CannotStart("\"" + argument + "\" is not a flag");
            }
            int equals = bare.indexOf('=');
            String name = KnownFlags.settled(equals < 0 ? bare : bare.substring(0, equals));
            if (!KnownFlags.knows(name)) {
                throw unknown(name);
            }
            if (equals >= 0) {
                values.put(name, bare.substring(equals + 1));
            } else if (takesNext(name, arguments, i)) {
                values.put(name, arguments.get(++i));
            } else {
                values.put(name, "true");
            }
        }
        return values;
    }

    private static boolean takesNext(String name, List<String> arguments, int at)
            throws CannotStart {
        boolean last = at + 1 == arguments.size();
        if (KnownFlags.isSwitch(name)) {
            return false;
        }
        if (KnownFlags.isExperimental(name)) {
            return !last && !arguments.get(at + 1).startsWith("-");
        }
        if (last) {
            throw new CannotStart("--" + name + " needs a value");
        }
        return true;
    }

    private static CannotStart unknown(String name) {
        return new CannotStart(
                "unknown flag --"
                        + name
                        + KnownFlags.nearest(name)
                                .map(flag -> "; did you mean --" + flag + "?")
                                .orElse(""));
    }
}
