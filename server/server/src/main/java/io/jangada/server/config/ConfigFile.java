package io.jangada.server.config;

import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates the YAML file of {@code --config-file} into settings, and refuses an unknown key. Text
 * stays as it is written, so a member named {@code on} or {@code 010} keeps that name.
 */
final class ConfigFile {
    private static final String CLIENT_SECTION = "client-transport-security";
    private static final String PEER_SECTION = "peer-transport-security";
    private static final String SOCKET_SECTION = "socket-options";
    private static final String DISCOVERY_SECTION = "discovery-config";

    private static final List<String> SECTIONS =
            List.of(CLIENT_SECTION, PEER_SECTION, SOCKET_SECTION, DISCOVERY_SECTION);

    /** The keys that etcd has in both sections for TLS. */
    private static final List<String> TLS_KEYS =
            List.of(
                    "cert-file",
                    "key-file",
                    "client-cert-file",
                    "client-key-file",
                    "client-cert-auth",
                    "trusted-ca-file",
                    "auto-tls",
                    "allowed-cn",
                    "allowed-hostname",
                    "crl-file");

    private static final int VALUE_CHARACTERS_MAX = 1 << 16;

    private final String file;
    private final YamlFile yaml;
    private final List<String> warnings;
    private final List<Setting> settings = new ArrayList<>();

    /** The nodes that gave a setting its value. */
    private final Set<Node> used = Collections.newSetFromMap(new IdentityHashMap<>());

    private ConfigFile(String file, List<String> warnings) {
        this.file = file;
        this.warnings = warnings;
        this.yaml = new YamlFile(file);
    }

    /** Returns the settings in {@code file}, with empty ones. Two keys may give the same one. */
    static List<Setting> read(String file, List<String> warnings) throws StartupException {
        return new ConfigFile(file, warnings).read();
    }

    /** Whether {@code name} is a key at any level. */
    static boolean isKey(String name) {
        return KnownFlags.current().contains(KnownFlags.canonicalName(name))
                || SECTIONS.contains(name)
                || TLS_KEYS.contains(name);
    }

    private List<Setting> read() throws StartupException {
        Map<String, Node> unknown = new LinkedHashMap<>();
        String previous = "";
        for (Map.Entry<String, Node> entry : yaml.read().entrySet()) {
            String key = entry.getKey();
            if (previous.equals(PEER_SECTION) && TLS_KEYS.contains(key)) {
                throw new StartupException(
                        "%s follows %s without being part of it; indent it, or move it to %s"
                                .formatted(origin(key), PEER_SECTION, CLIENT_SECTION));
            }
            if (SECTIONS.contains(key)) {
                for (Map.Entry<String, Node> inner : section(key, entry.getValue()).entrySet()) {
                    readInSection(key, inner.getKey(), inner.getValue());
                }
            } else if (!set(key, key, entry.getValue())) {
                unknown.put(key, entry.getValue());
            }
            previous = key;
        }
        List<String> keys =
                Stream.concat(SECTIONS.stream(), KnownFlags.current().stream()).toList();
        for (Map.Entry<String, Node> entry : unknown.entrySet()) {
            Optional<String> nearest = Spelling.nearest(entry.getKey(), keys);
            // A key may exist only to hold an anchor that a setting refers to.
            boolean isAliased =
                    used.contains(entry.getValue()) || yaml.isResolved(entry.getValue());
            if (!isAliased || nearest.isPresent()) {
                throw unknown(entry.getKey(), nearest.filter(key -> !key.equals(entry.getKey())));
            }
        }
        return settings;
    }

    private Map<String, Node> section(String path, Node content) throws StartupException {
        if (content instanceof MappingNode mapping) {
            return yaml.entries(mapping);
        }
        if (!isEmpty(content)) {
            throw new StartupException(origin(path) + " is not a mapping of NAME: VALUE");
        }
        return Map.of();
    }

    private void readInSection(String section, String key, Node value) throws StartupException {
        String path = section + "." + key;
        if (section.equals(DISCOVERY_SECTION) && key.equals("client")) {
            for (Map.Entry<String, Node> entry : section(path, value).entrySet()) {
                if (entry.getKey().equals("endpoints")) {
                    set("discovery-endpoints", path + ".endpoints", entry.getValue());
                }
            }
        } else if (section.equals(CLIENT_SECTION) && key.equals("skip-client-san-verification")) {
            if (!isEmpty(value) && !asBoolean(text(path, value)).equals("false")) {
                warnings.add(origin(path) + " has no effect, as in etcd");
            }
        } else if (key.equals("ca-file")) {
            // Old versions of etcd's sample file have this key, without a value.
            if (!isEmpty(value)) {
                throw unknown(path, Optional.of("trusted-ca-file"));
            }
        } else if (!set(flagOf(section, key), path, value)) {
            throw unknown(path, Spelling.nearest(key, TLS_KEYS));
        }
    }

    private static String flagOf(String section, String key) {
        boolean isPeer = section.equals(PEER_SECTION);
        if (!isPeer && !section.equals(CLIENT_SECTION)) {
            return section.substring(0, section.indexOf('-') + 1) + key;
        }
        return switch (key) {
            case "allowed-cn", "allowed-hostname" -> (isPeer ? "peer-cert-" : "client-cert-") + key;
            case "crl-file" -> (isPeer ? "peer-" : "client-") + key;
            default -> isPeer && !key.startsWith("peer-") ? "peer-" + key : key;
        };
    }

    /** Returns false if a file cannot set a flag with that name. */
    private boolean set(String name, String path, Node value) throws StartupException {
        String flag = KnownFlags.canonicalName(name);
        if (!KnownFlags.isKnown(flag) || flag.equals(ServerFlags.CONFIG_FILE.name())) {
            return false;
        }
        used.add(value);
        List<Node> nodes = value instanceof SequenceNode list ? list.getValue() : List.of(value);
        List<String> items = new ArrayList<>();
        int characters = -1;
        for (Node node : nodes) {
            used.add(node);
            items.add(text(path, node));
            characters += items.getLast().length() + 1;
            if (characters > VALUE_CHARACTERS_MAX) {
                throw yaml.error("has too long a value for " + path);
            }
        }
        String text = asFlagValue(flag, String.join(",", items));
        // Only a key without any value, as in etcd's sample file, is not set.
        if (!text.isEmpty() || (isEmpty(value) && !isNull(value))) {
            // A common name may contain a comma.
            boolean keepsItems = value instanceof SequenceNode && flag.endsWith("-allowed-cn");
            settings.add(new Setting(flag, text, origin(path), keepsItems ? items : List.of()));
        }
        return true;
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

    private static boolean isNull(Node value) {
        return value instanceof ScalarNode scalar && YamlFile.isNull(scalar);
    }

    private static boolean isEmpty(Node value) {
        return switch (value) {
            case SequenceNode list -> list.getValue().isEmpty();
            case ScalarNode scalar -> YamlFile.isNull(scalar) || scalar.getValue().isEmpty();
            default -> false;
        };
    }

    private String text(String path, Node node) throws StartupException {
        if (!(node instanceof ScalarNode scalar)) {
            throw new StartupException(
                    origin(path) + " is neither text nor a list of texts; check the indentation");
        }
        return YamlFile.isNull(scalar) ? "" : scalar.getValue();
    }

    private String origin(String path) {
        return path + " in " + file;
    }

    private StartupException unknown(String path, Optional<String> nearest) {
        return new StartupException(
                origin(path)
                        + " is not a known setting; "
                        + nearest.map(key -> "did you mean " + key + "?")
                                .orElse("correct or remove it"));
    }
}
