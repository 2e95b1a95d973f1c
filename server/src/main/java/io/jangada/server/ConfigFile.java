package io.jangada.server;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The YAML file of {@code --config-file}: a mapping from names of flags to their values. Values are
 * taken as they are written, so that nothing like {@code on} or {@code 010} changes on the way.
 */
final class ConfigFile {
    /** Which hold more names; with what the flags of the same meaning begin. */
    private static final Map<String, String> SECTIONS =
            Map.of("client-transport-security", "", "peer-transport-security", "peer-");

    private static final int VALUE_CHARACTERS_MAX = 1 << 16;

    /** In place of what is no plain value. */
    private static final String GIVEN = "given";

    private ConfigFile() {}

    /** What is in {@code file}, known or not, by name; a list as its items with commas between. */
    static SortedMap<String, String> read(String file) throws CannotStart {
        Node root;
        try (Reader reader = Files.newBufferedReader(Path.of(file))) {
            root = new Yaml(new LoaderOptions()).compose(reader);
        } catch (IOException | InvalidPathException unreadable) {
            throw new CannotStart("--config-file: " + file + " cannot be read", unreadable);
        } catch (YAMLException | NumberFormatException malformed) { // the latter of an escape
            throw new CannotStart("--config-file: " + file + " is not YAML: " + line(malformed));
        }
        SortedMap<String, String> values = new TreeMap<>();
        if (root == null || Tag.NULL.equals(root.getTag())) {
            return values;
        }
        if (!(root instanceof MappingNode mapping)) {
            throw new CannotStart("--config-file: " + file + " is not a list of NAME: VALUE");
        }
        for (NodeTuple entry : mapping.getValue()) {
            String name = text(entry.getKeyNode());
            if (entry.getValueNode() instanceof MappingNode section && SECTIONS.containsKey(name)) {
                for (NodeTuple part : section.getValue()) {
                    String key = text(part.getKeyNode());
                    add(values, flag(name, key), text(part.getValueNode()), file);
                }
            } else {
                add(values, name, text(entry.getValueNode()), file);
            }
        }
        return values;
    }

    private static void add(
            SortedMap<String, String> values, String name, String value, String file)
            throws CannotStart {
        if (value.length() > VALUE_CHARACTERS_MAX) {
            throw new CannotStart("--config-file: " + file + " has too long a value for " + name);
        }
        if (values.put(name, value) != null) {
            throw new CannotStart("--config-file: " + file + " has " + name + " twice");
        }
    }

    /** The flag that means what is in a section: most have its name, behind that of the side. */
    private static String flag(String section, String key) {
        String side = SECTIONS.getOrDefault(section, "");
        return switch (key) {
            case "allowed-cn" -> (side.isEmpty() ? "client-" : side) + "cert-allowed-cn";
            case "allowed-hostname" ->
                    (side.isEmpty() ? "client-" : side) + "cert-allowed-hostname";
            case "crl-file" -> (side.isEmpty() ? "client-" : side) + "crl-file";
            default -> side + key;
        };
    }

    /**
     * A list is one of plain values: with {@code *} it may have itself, or the same a thousand
     * times.
     */
    private static String text(Node node) {
        return switch (node) {
            case ScalarNode scalar -> text(scalar);
            case SequenceNode list -> {
                StringJoiner items = new StringJoiner(",");
                for (Node item : list.getValue()) {
                    if (items.length() <= VALUE_CHARACTERS_MAX) {
                        items.add(item instanceof ScalarNode scalar ? text(scalar) : GIVEN);
                    }
                }
                yield items.toString();
            }
            default -> GIVEN;
        };
    }

    private static String text(ScalarNode scalar) {
        return Tag.NULL.equals(scalar.getTag()) ? "" : scalar.getValue();
    }

    private static String line(RuntimeException malformed) {
        return String.valueOf(malformed.getMessage()).strip().replaceAll("\\s+", " ");
    }
}
