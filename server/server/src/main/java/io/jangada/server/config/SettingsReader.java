package io.jangada.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Combines the environment, the command line and the configuration file. All three apply. A flag
 * replaces its variable or an earlier flag, unless it is empty or a protection; any other two
 * values for one setting are refused.
 */
final class SettingsReader {
    /** The package and the image set it. Unlike {@code ETCD_DATA_DIR}, it yields to a file. */
    private static final String DEFAULT_DATA_DIR = "JANGADA_DEFAULT_DATA_DIR";

    /** What a lost quote, line break or indentation leaves of a flag, a variable or a key. */
    private static final Pattern SWALLOWED =
            Pattern.compile("\\s(?:\\p{Pd}{1,2}[a-z-]++|ETCD_\\w++=|[a-z-]++:)");

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\uFEFF&&[^\\t\\n]]");

    private final SortedMap<String, Setting> applied = new TreeMap<>();
    private final SortedMap<String, String> empty = new TreeMap<>();
    private final List<String> replacedDataDirs = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private SettingsReader() {}

    static Flags read(List<String> arguments, Map<String, String> environment)
            throws StartupException {
        return new SettingsReader().combine(arguments, environment);
    }

    private Flags combine(List<String> arguments, Map<String, String> environment)
            throws StartupException {
        List<Setting> flags = Arguments.parse(arguments);
        for (Setting variable : Variables.parse(environment)) {
            add(variable, false);
        }
        for (Setting flag : flags) {
            add(flag, !flag.text().isEmpty() && Protections.mayBeReplaced(flag.name()));
        }
        applied.remove(ServerFlags.VERSION.name());
        Setting file = applied.get(ServerFlags.CONFIG_FILE.name());
        SortedMap<String, String> inFile = new TreeMap<>();
        if (file != null) {
            for (Setting key : ConfigFile.read(file.text(), warnings)) {
                add(key, false);
                if (!key.text().isEmpty()) {
                    inFile.put(key.name(), key.text());
                }
            }
        }
        Variables.checkUnknown(environment, applied, warnings);
        SortedMap<String, String> values = new TreeMap<>();
        Map<String, List<String>> lists = new TreeMap<>();
        for (Setting setting : applied.values()) {
            checkUnsupported(setting);
            if (KnownFlags.isSupported(setting.name())) {
                values.put(setting.name(), setting.text());
            } else {
                warnings.add("--" + setting.name() + " is accepted and has no effect");
            }
            if (!setting.items().isEmpty()) {
                lists.put(setting.name(), setting.items());
            }
        }
        empty.keySet().removeAll(values.keySet());
        Flag<?> advertise = ServerFlags.ADVERTISE_CLIENT_URLS;
        // etcd takes an empty flag as given, and does not require the key in a file.
        if (inFile.containsKey(ServerFlags.LISTEN_CLIENT_URLS.name())
                || empty.containsKey(advertise.name())) {
            values.putIfAbsent(advertise.name(), advertise.defaultValue());
        }
        return new Flags(
                values,
                lists,
                warnings,
                new Flags.Sources(
                        inFile,
                        empty,
                        List.copyOf(replacedDataDirs),
                        environment.getOrDefault(DEFAULT_DATA_DIR, "")));
    }

    private void add(Setting setting, boolean mayReplace) throws StartupException {
        checkText(setting);
        String name = setting.name();
        Setting earlier = applied.get(name);
        if (setting.text().isEmpty()) {
            empty.put(name, setting.origin());
            // An empty --config-file falls back to its variable, as in etcd.
            if (earlier == null
                    || KnownFlags.isIgnored(name)
                    || name.equals(ServerFlags.CONFIG_FILE.name())) {
                return;
            }
        }
        if (earlier != null && !earlier.hasSameValue(setting)) {
            if (!mayReplace && !KnownFlags.isIgnored(name)) {
                throw earlier.conflictWith(setting);
            }
            if (name.equals(ServerFlags.DATA_DIR.name())) {
                replacedDataDirs.add(earlier.text());
            }
        }
        applied.put(name, setting);
    }

    private static void checkText(Setting setting) throws StartupException {
        for (Matcher found = SWALLOWED.matcher(setting.text()); found.find(); ) {
            String spelled = found.group().strip();
            String name = spelled.replaceAll("^(\\p{Pd}+|ETCD_)|[=:]$", "");
            if (ConfigFile.isKey(name.toLowerCase(Locale.ROOT).replace('_', '-'))) {
                throw new StartupException(
                        "the value of %s contains the setting %s; check its quotes and line breaks"
                                .formatted(setting.origin(), spelled.replaceFirst("[=:]$", "")));
            }
        }
        Matcher invisible = INVISIBLE.matcher(setting.text());
        // A member may have its data in such a directory, which DataLocation looks for.
        if (invisible.find()
                && KnownFlags.isSupported(setting.name())
                && !setting.name().equals(ServerFlags.DATA_DIR.name())) {
            throw new StartupException(
                    "the value of %s contains %s; save it as UTF-8 with Unix line endings"
                            .formatted(
                                    setting.origin(),
                                    Character.getName(invisible.group().charAt(0))));
        }
    }

    /** Refuses those of etcd's flags without which the member would not be what they describe. */
    private void checkUnsupported(Setting setting) throws StartupException {
        String name = setting.name();
        Flag<String> members = ServerFlags.INITIAL_CLUSTER;
        Setting listed = applied.get(members.name());
        boolean hasMembers = listed != null && !listed.text().equals(members.defaultValue());
        String advice = null;
        if (KnownFlags.DISCOVERY.contains(name) && !hasMembers) {
            advice = "list the members in " + members;
        } else if (name.equals(KnownFlags.PROXY) && !setting.text().equals("off")) {
            advice = "this process would start a cluster instead of a proxy";
        } else if (name.equals(KnownFlags.WAL_DIR)) {
            advice = "remove it, since the write-ahead log is always in the data directory";
        }
        if (advice != null) {
            throw new StartupException(setting.origin() + " is not supported; " + advice);
        }
    }
}
