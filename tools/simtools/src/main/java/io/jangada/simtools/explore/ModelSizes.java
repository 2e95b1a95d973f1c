package io.jangada.simtools.explore;

import io.jangada.simtools.explore.model.ModelBounds;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/** The built-in model sizes, from small to large, with the recorded number of states of each. */
public final class ModelSizes {
    /** The name of the resource in this package. */
    public static final String FILE = "rungs.txt";

    private static final String UNKNOWN = "-";

    private final Map<String, String> counts = new LinkedHashMap<>();

    private ModelSizes() {}

    /**
     * Loads the built-in sizes. Each line has the bounds, a colon, and the state count or a dash.
     */
    public static ModelSizes builtIn() {
        try (InputStream file = ModelSizes.class.getResourceAsStream(FILE)) {
            byte[] bytes = Objects.requireNonNull(file, FILE).readAllBytes();
            return of(new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Parses sizes in the format of {@link #builtIn}. */
    public static ModelSizes of(String text) {
        ModelSizes result = new ModelSizes();
        text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(line -> {
                    int colon = line.indexOf(':');
                    ModelBounds bounds = ModelBounds.parse(line.substring(0, colon));
                    String count = line.substring(colon + 1).trim();
                    result.counts.put(bounds.toString(), count);
                });
        return result;
    }

    /** Returns the sizes in the order of the file. */
    public List<ModelBounds> sizes() {
        return counts.keySet().stream().map(ModelBounds::parse).toList();
    }

    /** Returns the recorded state count for these bounds, if there is one. */
    public OptionalLong states(ModelBounds bounds) {
        String count = counts.getOrDefault(bounds.toString(), UNKNOWN);
        return count.equals(UNKNOWN)
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(count));
    }

    /**
     * Describes how {@code states} differs from the recorded count; null if it matches or none is
     * recorded.
     */
    public @Nullable String mismatch(ModelBounds bounds, long states) {
        OptionalLong known = states(bounds);
        if (known.isEmpty() || known.getAsLong() == states) {
            return null;
        }
        return "found %d states, but %d are recorded: the protocol's behaviour has changed; if that is intended, run again with --record"
                .formatted(states, known.getAsLong());
    }

    /** Returns the file content {@code text} with the state count for {@code bounds} set. */
    public static String withCount(String text, ModelBounds bounds, long states) {
        String line = bounds + ": " + states;
        List<String> lines = new ArrayList<>(text.lines().toList());
        lines.replaceAll(old -> old.startsWith(bounds + ":") ? line : old);
        return String.join("\n", lines) + "\n" + (lines.contains(line) ? "" : line + "\n");
    }
}
