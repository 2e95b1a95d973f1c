package io.jangada.server.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds the name that a misspelt one stands for. Case, punctuation and the prefix {@code
 * experimental} do not count.
 */
final class Spelling {
    private static final int EDITS_MAX = 3;
    private static final int LETTERS_PER_EDIT = 4;

    private Spelling() {}

    /** Returns the nearest candidate that differs in at most a quarter of its letters. */
    static Optional<String> nearest(String name, Collection<String> candidates) {
        String given = letters(name).replaceFirst("^experimental", "");
        return candidates.stream()
                .filter(candidate -> isNear(letters(candidate), given))
                .min(Comparator.comparingInt(candidate -> distance(letters(candidate), given)));
    }

    /** Returns the ASCII letters and digits of {@code name}, in lower case. */
    static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    private static boolean isNear(String known, String given) {
        int edits = Math.min(EDITS_MAX, known.length() / LETTERS_PER_EDIT);
        return Math.abs(known.length() - given.length()) <= edits
                && distance(known, given) <= edits;
    }

    /** Counts inserted, deleted and replaced letters, and swaps of two neighbours. */
    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
