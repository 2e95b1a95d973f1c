package io.jangada.simtools.seed;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;

import java.util.ArrayList;
import java.util.List;

/**
 * A seed saved in a seed file, and the parser of such files. Each line is {@code FAMILY SEED}, or a
 * comment that starts with {@code #}. A line {@code worlds N} states the generator version ({@link
 * SceneGenerator#WORLDS}) of the seeds after it.
 *
 * @param seed any number
 */
public record SavedSeed(Family family, long seed) {

    /** Parses the lines of a seed file and returns its seeds in order. */
    public static List<SavedSeed> parse(List<String> lines) {
        List<SavedSeed> seeds = new ArrayList<>();

        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.split(" +", -1);
            if (words.length != 2 || !words[1].matches("-?[0-9]{1,18}")) {
                throw new IllegalArgumentException(
                        "line %d: expected FAMILY SEED, but found: %s".formatted(i + 1, line));
            }
            try {
                if (words[0].equals("worlds")) {
                    requireGeneratorVersion(Long.parseLong(words[1]));
                } else {
                    seeds.add(new SavedSeed(Family.of(words[0]), Long.parseLong(words[1])));
                }
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(
                        "line %d: %s".formatted(i + 1, invalid.getMessage()));
            }
        }
        if (seeds.isEmpty()) {
            throw new IllegalArgumentException("the file contains no seeds");
        }
        return seeds;
    }

    /** Throws unless {@code worlds} is this simulator's generator version. */
    public static void requireGeneratorVersion(long worlds) {
        if (worlds != SceneGenerator.WORLDS) {
            throw new IllegalArgumentException(
                    "seeds of generator version %d produce different runs in this simulator, which has version %d; use the release that found them"
                            .formatted(worlds, SceneGenerator.WORLDS));
        }
    }
}
