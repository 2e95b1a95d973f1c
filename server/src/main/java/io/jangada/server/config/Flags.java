package io.jangada.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The server's settings from the command line, the environment or the configuration file, as
 * unparsed text.
 *
 * <p>The syntax is etcd's: {@code --name value} or {@code --name=value}, with one dash or two. A
 * boolean flag without a value is true, the last of a repeated flag wins, and an empty value means
 * the default. {@code ETCD_NAME} in the environment applies if the flag is absent. With {@code
 * --config-file}, only the file counts.
 *
 * @param values by the flag's name, without the dashes
 * @param lists the items of values whose items may contain a comma, by the flag's name
 * @param warnings one line each, for the log
 * @param notUnderstood one line for each setting that this server does not understand and that may
 *     affect security or the location of data
 */
public record Flags(
        SortedMap<String, String> values,
        Map<String, List<String>> lists,
        List<String> warnings,
        List<String> notUnderstood) {
    private static final String VERSION = ServerFlags.VERSION.name();

    public Flags {
        values = new TreeMap<>(values);
        lists = Map.copyOf(lists);
        warnings = List.copyOf(warnings);
        notUnderstood = List.copyOf(notUnderstood);
    }

    /** Creates flags that have no lists and no setting that is not understood. */
    public Flags(SortedMap<String, String> values, List<String> warnings) {
        this(values, Map.of(), warnings, List.of());
    }

    /** Returns the parsed value or default of a flag; {@code adjusted} receives its warnings. */
    <T> T get(Flag<T> flag, List<String> adjusted) throws StartupException {
        return flag.type().parser().parse(new FlagValue(flag, text(flag), adjusted));
    }

    /** Returns the parsed value or default of a flag whose type never warns. */
    public <T> T get(Flag<T> flag) throws StartupException {
        return get(flag, List.of());
    }

    /** Returns the unparsed value or default of a flag. */
    public String text(Flag<?> flag) {
        return text(flag, flag.defaultValue());
    }

    /** Returns the unparsed value of a flag whose default depends on other settings. */
    public String text(Flag<?> flag, String fallback) {
        return values.getOrDefault(flag.name(), fallback);
    }

    public boolean isSet(Flag<?> flag) {
        return values.containsKey(flag.name());
    }

    /** Returns the comma-separated items of a flag's value or default. */
    public List<String> list(Flag<?> flag) {
        return items(flag.name(), text(flag));
    }

    private List<String> items(String name, String text) {
        return lists.getOrDefault(name, List.of(text.split(",", -1))).stream()
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /** Whether the command line has {@code --version}; the environment cannot set it. */
    public static boolean asksForVersion(List<String> arguments) throws StartupException {
        return new Flags(fromArguments(arguments), List.of()).get(ServerFlags.VERSION);
    }

    public static Flags read(List<String> arguments, Map<String, String> environment)
            throws StartupException {
        List<String> warnings = new ArrayList<>();
        SortedMap<String, String> values = fromEnvironment(environment, warnings);
        SortedMap<String, String> given = fromArguments(arguments);
        given.remove(VERSION);
        // As in etcd, these two fall back to the variable and to the default when they are empty.
        given.remove(ServerFlags.CONFIG_FILE.name(), "");
        given.replace(
                ServerFlags.ADVERTISE_CLIENT_URLS.name(),
                "",
                ServerFlags.ADVERTISE_CLIENT_URLS.defaultValue());
        values.putAll(given);
        values.values().removeIf(String::isEmpty);
        String file = values.remove(ServerFlags.CONFIG_FILE.name());
        if (file == null) {
            return new Flags(values, warnings).withoutIgnoredFlags();
        }
        if (!values.isEmpty()) {
            warnings.add("flags and ETCD_* variables have no effect when --config-file is set");
        }
        return ConfigFile.read(file, warnings).withoutIgnoredFlags();
    }

    /**
     * Whether a second process would read the same settings. It would not if the configuration file
     * is a pipe, or if a setting names a file descriptor.
     */
    public boolean isRepeatable(List<String> arguments, Map<String, String> environment)
            throws StartupException {
        String file = fromArguments(arguments).getOrDefault(ServerFlags.CONFIG_FILE.name(), "");
        if (file.isEmpty()) {
            file = environment.getOrDefault("ETCD_CONFIG_FILE", "");
        }
        return (file.isEmpty() || Files.isRegularFile(Path.of(file)))
                && Stream.concat(Stream.of(file), values.values().stream())
                        .noneMatch(value ->
                                value.contains("/dev/fd/")
                                        || value.contains("/proc/self/fd/")
                                        || value.contains("/dev/stdin"));
    }

    private Flags withoutIgnoredFlags() throws StartupException {
        SortedMap<String, String> supported = new TreeMap<>(values);
        List<String> lines = new ArrayList<>(warnings);
        List<String> critical = new ArrayList<>(notUnderstood);
        for (String name : values.keySet()) {
            if (name.contains("-cert-allowed-")
                    && items(name, values.getOrDefault(name, "")).isEmpty()) {
                // etcd would admit no certificate, and an empty list admits every one.
                critical.add("--" + name + " has only empty items");
            }
            if (KnownFlags.DISCOVERY.contains(name) && !isSet(ServerFlags.INITIAL_CLUSTER)) {
                // Each member would start as a cluster of its own.
                throw new StartupException(
                        "--" + name + " is not supported; list the members in --initial-cluster");
            }
            if (!KnownFlags.isSupported(name)) {
                if (!name.equals(ServerFlags.WAL_DIR.name())) {
                    supported.remove(name);
                }
                lines.add("--" + name + " is accepted and has no effect");
            }
        }
        return new Flags(supported, lists, lines, critical);
    }

    private static SortedMap<String, String> fromEnvironment(
            Map<String, String> environment, List<String> warnings) {
        SortedMap<String, String> values = new TreeMap<>();
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            if (!variable.getKey().startsWith("ETCD_") || variable.getValue().isEmpty()) {
                continue;
            }
            String name = flagOf(variable.getKey());
            if (KnownFlags.isKnown(name)) {
                values.put(name, variable.getValue());
            } else {
                warnings.add(
                        "environment variable " + variable.getKey() + " is not a known setting");
            }
        }
        return values;
    }

    private static String flagOf(String variable) {
        String name = variable.substring("ETCD_".length()).toLowerCase(Locale.ROOT);
        return KnownFlags.canonicalName(name.replace('_', '-'));
    }

    private static SortedMap<String, String> fromArguments(List<String> arguments)
            throws StartupException {
        SortedMap<String, String> values = new TreeMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (argument.equals("--") && i + 1 == arguments.size()) {
                break; // "--" ends the flags, and etcd accepts no arguments after it.
            }
            String bare = argument.replaceFirst("^--?", "");
            if (bare.equals(argument) || bare.isEmpty()) {
                throw new StartupException("\"" + argument + "\" is not a flag");
            }
            int equals = bare.indexOf('=');
            String spelled = equals < 0 ? bare : bare.substring(0, equals);
            String name = KnownFlags.canonicalName(spelled);
            if (!KnownFlags.isKnown(name) && !name.equals(VERSION)) {
                throw unknown(name);
            }
            if (equals >= 0) {
                values.put(name, bare.substring(equals + 1));
            } else if (takesNextArgument(
                    KnownFlags.mayLackValue(name) ? spelled : name, arguments, i)) {
                values.put(name, arguments.get(++i));
            } else {
                values.put(name, "true");
            }
        }
        return values;
    }

    private static boolean takesNextArgument(String name, List<String> arguments, int at)
            throws StartupException {
        boolean last = at + 1 == arguments.size();
        if (KnownFlags.isSwitch(name) || name.equals(VERSION)) {
            return false;
        }
        if (KnownFlags.isExperimental(name)) {
            return !last && !arguments.get(at + 1).startsWith("-");
        }
        if (last) {
            throw new StartupException("--" + name + " needs a value");
        }
        return true;
    }

    private static StartupException unknown(String name) {
        return new StartupException(
                "unknown flag --"
                        + name
                        + KnownFlags.nearest(name)
                                .map(flag -> "; did you mean --" + flag + "?")
                                .orElse(""));
    }
}
