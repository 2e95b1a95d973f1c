package com.example.ledger;

/** Parses the numbers in commands and arguments. */
final class Numbers {
    private Numbers() {}

    static long parsePositive(String name, String word) {
        if (!word.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(
                    "%s must be a positive whole number of at most 18 digits, was \"%s\""
                            .formatted(name, word));
        }
        return Long.parseLong(word);
    }
}
