package io.jangada.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The server's settings from the command line, the environment and the configuration file, as
 * unparsed text.
 *
 * @param values by the flag's name, without the dashes; none is empty
 * @param lists the items of values whose items may contain a comma, by the flag's name
 * @param warnings one line each, for the log
 */
public record Flags(
        SortedMap<String, String> values,
        Map<String, List<String>> lists,
        List<String> warnings,
        Sources sources) {
    /**
     * What the sources said besides the values in effect.
     *
     * @param file the values in the configuration file
     * @param empty the flag or variable that left a setting empty, by the setting's name
     * @param replacedDataDirs the data directories that a later flag replaced
     * @param defaultDataDir the installation's default, or empty
     */
    public record Sources(
            Map<String, String> file,
            Map<String, String> empty,
            List<String> replacedDataDirs,
            String defaultDataDir) {}

    public Flags {
        values = new TreeMap<>(values);
        lists = Map.copyOf(lists);
        warnings = List.copyOf(warnings);
    }

    /** Creates flags that have nothing but values and warnings. */
    public Flags(SortedMap<String, String> values, List<String> warnings) {
        this(values, Map.of(), warnings, new Sources(Map.of(), Map.of(), List.of(), ""));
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
        SortedMap<String, String> given = new TreeMap<>();
        Arguments.parse(arguments).forEach(flag -> given.put(flag.name(), flag.text()));
        return new Flags(given, List.of()).get(ServerFlags.VERSION);
    }

    /** Reads all sources, and refuses a setting that is unknown or that another contradicts. */
    public static Flags read(List<String> arguments, Map<String, String> environment)
            throws StartupException {
        return SettingsReader.read(arguments, environment);
    }

    /**
     * Whether a second process would read the same settings. It would not if the configuration file
     * is a pipe, or if a setting names a file descriptor.
     */
    public boolean isRepeatable() {
        String file = text(ServerFlags.CONFIG_FILE);
        return (file.isEmpty() || Files.isRegularFile(Path.of(file)))
                && values.values().stream()
                        .noneMatch(value ->
                                value.contains("/dev/fd/")
                                        || value.contains("/proc/self/fd/")
                                        || value.contains("/dev/stdin"));
    }
}
