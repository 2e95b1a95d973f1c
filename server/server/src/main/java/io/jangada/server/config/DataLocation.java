package io.jangada.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides where a member's data is, and refuses settings that would leave data behind. */
public final class DataLocation {
    /** Ends the name of a default data directory. */
    public static final String SUFFIX = ".jangada";

    /** What a shell, a template or the reader of an environment file should have replaced. */
    private static final Pattern UNEXPANDED =
            Pattern.compile(
                    "^~|\\$[\\w{(]|%\\w+%|\\{\\{|^[\"'`\\p{Pi}]|\\s#|^\\s|\\s\\z|[\\p{Cc}\\uFEFF]");

    private DataLocation() {}

    /**
     * Parses a path that is created if it does not exist, so that a wrong one causes no other
     * error. An existing path is taken as it is.
     */
    public static Path path(String flag, String text) throws StartupException {
        Path path = ServerConfig.path(flag, text);
        Matcher found = UNEXPANDED.matcher(text);
        if (found.find() && !Files.exists(path)) {
            String part = found.group();
            throw new StartupException(
                    ("--%s: \"%s\" contains %s, which is taken literally; write the path in full,"
                                    + " or create it if it has that name")
                            .formatted(
                                    flag,
                                    text,
                                    part.matches("\\p{Graph}+| #")
                                            ? "\"" + part + "\""
                                            : Character.getName(part.charAt(0))));
        }
        return path;
    }

    static Path dataDirectory(Flags flags, ExistingData data) throws StartupException {
        Flag<String> flag = ServerFlags.DATA_DIR;
        Flags.Sources sources = flags.sources();
        boolean hasFile = flags.isSet(ServerFlags.CONFIG_FILE);
        String text = flags.text(flag, flags.text(ServerFlags.NAME) + SUFFIX);
        String preset = sources.defaultDataDir();
        if (!flags.isSet(flag)
                && !preset.isEmpty()
                && !(hasMember(data, text) && (hasFile || !hasMember(data, preset)))) {
            text = preset;
        }
        Path directory = path(flag.name(), text);
        Map<String, String> file = sources.file();
        if (hasFile && !file.containsKey(flag.name())) {
            // Releases up to 0.7.0 read nothing but the file.
            String name =
                    file.getOrDefault(ServerFlags.NAME.name(), ServerFlags.NAME.defaultValue());
            refuseMemberIn(name + SUFFIX, "the configuration file alone", directory, data);
        }
        if (!data.hasMember(directory)) {
            for (String replaced : sources.replacedDataDirs()) {
                refuseMemberIn(replaced, "ETCD_DATA_DIR or an earlier " + flag, directory, data);
            }
        }
        return directory;
    }

    private static boolean hasMember(ExistingData data, String directory) throws StartupException {
        return data.hasMember(ServerConfig.path(ServerFlags.DATA_DIR.name(), directory));
    }

    private static void refuseMemberIn(
            String other, String origin, Path directory, ExistingData data)
            throws StartupException {
        if (hasMember(data, other) && !isSame(Path.of(other), directory)) {
            throw new StartupException(
                    ("the flags and variables make %s the data directory, but %s names %s, which"
                                    + " holds a member; set --data-dir in one place only, to the"
                                    + " one that you mean")
                            .formatted(directory, origin, Path.of(other).toAbsolutePath()));
        }
    }

    private static boolean isSame(Path a, Path b) {
        try {
            return Files.isSameFile(a, b);
        } catch (IOException absent) {
            return false;
        }
    }
}
