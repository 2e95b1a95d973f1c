package io.jangada.server.config;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Translates the YAML file of {@code --config-file} into flags. Text stays as it is written, so a
 * member named {@code on} or {@code 010} keeps that name.
 */
final class ConfigFile {
    private static final String CLIENT_SECTION = "client-transport-security";
    private static final String PEER_SECTION = "peer-transport-security";
    private static final String SOCKET_SECTION = "socket-options";

    /**
     * Keys of the two sections that etcd accepts and ignores. The first two come from old versions
     * of its sample file and are still widely copied.
     */
    private static final Set<String> IGNORED_IN_SECTIONS =
            Set.of("ca-file", "peer-client-cert-auth", "skip-client-san-verification");

    /** An unknown key that resembles one of these affects security or the location of data. */
    private static final List<String> CRITICAL_KEYS =
            List.of(
                    ServerFlags.DATA_DIR.name(),
                    CLIENT_SECTION,
                    PEER_SECTION,
                    "clienttlsinfo",
                    "peertlsinfo",
                    ServerFlags.AUTH_TOKEN.name(),
                    ServerFlags.CIPHER_SUITES.name(),
                    ServerFlags.HOST_WHITELIST.name(),
                    ServerFlags.TLS_MIN_VERSION.name());

    private static final int TYPOS_MAX = 2;
    private static final int VALUE_CHARACTERS_MAX = 1 << 16;

    /** Stands for a mapping or a nested list where text is expected. */
    private static final String NOT_TEXT = "given";

    private final String file;
    private final YamlFile yaml;
    private final List<String> warnings;
    private final SortedMap<String, String> values = new TreeMap<>();
    private final SortedMap<String, List<String>> lists = new TreeMap<>();
    private final List<String> notUnderstood = new ArrayList<>();

    private ConfigFile(String file, List<String> warnings) {
        this.file = file;
        this.warnings = new ArrayList<>(warnings);
        this.yaml = new YamlFile(file, this.warnings);
    }

    /** Returns the flags that {@code file} sets; their warnings begin with {@code warnings}. */
    static Flags read(String file, List<String> warnings) throws StartupException {
        return new ConfigFile(file, warnings).read();
    }

    private Flags read() throws StartupException {
        SortedMap<String, Node> entries = new TreeMap<>(yaml.read());
        Node clients = entries.remove(CLIENT_SECTION);
        Node peers = entries.remove(PEER_SECTION);
        for (Map.Entry<String, Node> entry : entries.entrySet()) {
            readTopLevel(entry.getKey(), entry.getValue());
        }
        // etcd reads TLS settings from the sections alone, so these override top-level keys.
        readSection(CLIENT_SECTION, clients);
        readSection(PEER_SECTION, peers);
        if (values.containsKey(ServerFlags.LISTEN_CLIENT_URLS.name())) {
            // etcd requires advertise-client-urls with it only in flags and the environment.
            values.putIfAbsent(
                    ServerFlags.ADVERTISE_CLIENT_URLS.name(),
                    ServerFlags.ADVERTISE_CLIENT_URLS.defaultValue());
        }
        return new Flags(values, lists, warnings, notUnderstood);
    }

    private void readTopLevel(String key, Node value) throws StartupException {
        String flag = KnownFlags.canonicalName(key);
        if (KnownFlags.isKnown(flag) && !flag.equals(ServerFlags.CONFIG_FILE.name())) {
            set(flag, key, value);
        } else if (key.equals(SOCKET_SECTION) && value instanceof MappingNode options) {
            readSocketOptions(options);
        } else if (isCritical(key) && isEnabled(value)) {
            notUnderstood.add(key + " in " + file + " is not a known setting");
        } else if (!isEmpty(value) && value.getAnchor() == null) { // an anchor is for merging
            warnings.add(key + " in " + file + " is not a known setting");
        }
    }

    private void readSocketOptions(MappingNode options) throws StartupException {
        for (Map.Entry<String, Node> entry : yaml.entries(options).entrySet()) {
            String flag = "socket-" + entry.getKey();
            String path = SOCKET_SECTION + "." + entry.getKey();
            if (KnownFlags.isKnown(flag)) {
                set(flag, path, entry.getValue());
            } else if (!isEmpty(entry.getValue())) {
                warnings.add(path + " in " + file + " is not a known setting");
            }
        }
    }

    private void readSection(String section, @Nullable Node content) throws StartupException {
        if (!(content instanceof MappingNode mapping)) {
            if (content != null && isEnabled(content)) {
                notUnderstood.add(section + " in " + file + " is not a mapping of NAME: VALUE");
            }
            return;
        }
        for (Map.Entry<String, Node> entry : yaml.entries(mapping).entrySet()) {
            String key = entry.getKey();
            String path = section + "." + key;
            String flag = KnownFlags.canonicalName(flagOf(section, key));
            if (KnownFlags.isKnown(flag) && !flag.equals(ServerFlags.CONFIG_FILE.name())) {
                set(flag, path, entry.getValue());
            } else if (isEnabled(entry.getValue())) {
                if (IGNORED_IN_SECTIONS.contains(key)) {
                    warnings.add(path + " in " + file + " has no effect, as in etcd");
                } else {
                    notUnderstood.add(path + " in " + file + " is not a known setting");
                }
            }
        }
    }

    private static String flagOf(String section, String key) {
        boolean isPeer = section.equals(PEER_SECTION);
        return switch (key) {
            case "allowed-cn", "allowed-hostname" -> (isPeer ? "peer-cert-" : "client-cert-") + key;
            case "crl-file" -> (isPeer ? "peer-" : "client-") + key;
            default -> isPeer ? "peer-" + key : key;
        };
    }

    private void set(String flag, String key, Node value) throws StartupException {
        List<Node> nodes = value instanceof SequenceNode list ? list.getValue() : List.of(value);
        List<String> items = new ArrayList<>();
        int characters = -1;
        for (Node node : nodes) {
            items.add(text(node));
            characters += items.getLast().length() + 1;
            if (characters > VALUE_CHARACTERS_MAX) {
                throw yaml.error("has too long a value for " + key);
            }
        }
        if (KnownFlags.isSupported(flag)
                && !nodes.stream().allMatch(ScalarNode.class::isInstance)) {
            notUnderstood.add(key + " in " + file + " is neither text nor a list of texts");
        }
        String text = asFlagValue(flag, String.join(",", items));
        if (text.isEmpty()) {
            return;
        }
        String earlier = values.put(flag, text);
        if (earlier != null && !earlier.equals(text)) {
            warnings.add("%s in %s overrides another key for --%s".formatted(key, file, flag));
        }
        lists.remove(flag);
        if (value instanceof SequenceNode && flag.endsWith("-allowed-cn")) {
            lists.put(flag, items); // A common name may contain a comma.
        }
    }

    /** In etcd's file a duration is in nanoseconds, and YAML has more words for a boolean. */
    private static String asFlagValue(String flag, String text) {
        if (KnownFlags.isDuration(flag)) {
            return GoSyntax.integer(text).map(nanos -> nanos + "ns").orElse(text);
        }
        if (flag.equals(ServerFlags.SELF_SIGNED_CERT_VALIDITY.name())) {
            // Only in the file does 0 mean the default.
            return GoSyntax.integer(text).equals(Optional.of(BigInteger.ZERO)) ? "" : text;
        }
        return KnownFlags.isSwitch(flag) ? asBoolean(text) : text;
    }

    private static String asBoolean(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "yes", "y", "on", "true" -> "true";
            case "no", "n", "off", "false" -> "false";
            default -> text;
        };
    }

    private static boolean isCritical(String key) {
        return CRITICAL_KEYS.stream().anyMatch(known -> KnownFlags.isNear(known, key, TYPOS_MAX));
    }

    /** Whether ignoring {@code value} could drop something that the file asks for. */
    private static boolean isEnabled(Node value) {
        return !isEmpty(value) && !asBoolean(text(value)).equals("false");
    }

    private static boolean isEmpty(Node value) {
        return switch (value) {
            case SequenceNode list -> list.getValue().isEmpty();
            case MappingNode mapping -> mapping.getValue().isEmpty();
            default -> text(value).isEmpty();
        };
    }

    private static String text(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            return NOT_TEXT;
        }
        return YamlFile.isNull(scalar) ? "" : scalar.getValue();
    }
}
