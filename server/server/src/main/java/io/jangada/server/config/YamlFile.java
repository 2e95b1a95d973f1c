package io.jangada.server.config;

import org.jspecify.annotations.Nullable;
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
import java.io.StringReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The mappings of a YAML file. Keys ignore case, as in etcd. A second document and a second value
 * for a key are refused, except that a key may replace what an earlier merge ({@code <<}) gave it.
 *
 * <p>Values stay nodes, so an alias is never expanded. SnakeYAML's default limits apply: 50 levels
 * of nesting, and 50 aliases of lists or mappings. Its own {@code mergeOnCompose} silently drops
 * one of two values, and never returns from a mapping that merges itself.
 */
final class YamlFile {
    private static final int BYTES_MAX = 3 << 20;

    private final String file;

    /** A mapping that many others merge is resolved once, which keeps the cost linear. */
    private final IdentityHashMap<Node, Map<String, Node>> resolved = new IdentityHashMap<>();

    private final Set<Node> resolving = Collections.newSetFromMap(new IdentityHashMap<>());

    YamlFile(String file) {
        this.file = file;
    }

    /** Reads the file and returns its top-level entries; a file of comments has none. */
    Map<String, Node> read() throws StartupException {
        Node root;
        try {
            String text = TextFile.read(Path.of(file), BYTES_MAX);
            if (text.isBlank()) {
                throw error("is empty, as if writing it had failed; fill it or remove the flag");
            }
            root = onlyDocument(text);
        } catch (IOException | InvalidPathException unreadable) {
            throw new StartupException("--config-file: " + file + " cannot be read", unreadable);
        } catch (YAMLException | NumberFormatException malformed) { // e.g. a bad escape sequence
            String why = String.valueOf(malformed.getMessage()).strip().replaceAll("\\s+", " ");
            throw error("is not YAML: " + why);
        }
        if (root == null) {
            return Map.of();
        }
        if (!(root instanceof MappingNode mapping)) {
            throw error("is not a mapping of NAME: VALUE");
        }
        return entries(mapping);
    }

    private @Nullable Node onlyDocument(String text) throws StartupException {
        Node only = null;
        for (Node document : new Yaml(new LoaderOptions()).composeAll(new StringReader(text))) {
            if (isNull(document)) {
                continue;
            }
            if (only != null) {
                throw error(
                        "has a second YAML document in line %d; remove the --- before it"
                                .formatted(line(document)));
            }
            only = document;
        }
        return only;
    }

    /** Whether {@link #entries} has read {@code node}, directly or through a merge. */
    boolean isResolved(Node node) {
        return resolved.containsKey(node);
    }

    /**
     * Returns the entries of {@code mapping} by lower-case key and in their order, with its merge
     * keys applied.
     */
    Map<String, Node> entries(MappingNode mapping) throws StartupException {
        Map<String, Node> known = resolved.get(mapping);
        if (known != null) {
            return known;
        }
        if (!resolving.add(mapping)) {
            throw error("merges a mapping into itself with << in line " + line(mapping));
        }
        Map<String, Node> entries = new LinkedHashMap<>();
        Set<String> explicit = new HashSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            Node key = entry.getKeyNode();
            boolean isMerge = Tag.MERGE.equals(key.getTag());
            Map<String, Node> added =
                    isMerge ? merged(entry) : Map.of(name(key), entry.getValueNode());
            for (Map.Entry<String, Node> each : added.entrySet()) {
                Node earlier = entries.get(each.getKey());
                if (earlier != null
                        && (isMerge || explicit.contains(each.getKey()))
                        && !isSame(earlier, each.getValue())) {
                    throw error(
                            "gives %s a second value in line %d; keep one"
                                    .formatted(each.getKey(), line(key)));
                }
            }
            entries.putAll(added);
            if (!isMerge) {
                explicit.add(name(key));
            }
        }
        resolved.put(mapping, entries);
        return entries;
    }

    /** In {@code <<: [*a, *b]} the first mapping that has a key wins. */
    private Map<String, Node> merged(NodeTuple merge) throws StartupException {
        Node value = merge.getValueNode();
        List<Node> sources = value instanceof SequenceNode list ? list.getValue() : List.of(value);
        Map<String, Node> entries = new LinkedHashMap<>();
        for (Node source : sources) {
            if (!(source instanceof MappingNode mapping)) {
                throw error(
                        "needs a mapping or a list of mappings after << in line "
                                + line(merge.getKeyNode()));
            }
            entries(mapping).forEach(entries::putIfAbsent);
        }
        return entries;
    }

    private static boolean isSame(Node a, Node b) {
        return a.equals(b)
                || (a instanceof ScalarNode first
                        && b instanceof ScalarNode second
                        && first.getValue().equals(second.getValue()));
    }

    static boolean isNull(Node node) {
        return Tag.NULL.equals(node.getTag());
    }

    private static String name(Node key) {
        return key instanceof ScalarNode scalar
                ? scalar.getValue().toLowerCase(Locale.ROOT)
                : "the key in line " + line(key);
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    StartupException error(String predicate) {
        return new StartupException("--config-file: " + file + " " + predicate);
    }
}
