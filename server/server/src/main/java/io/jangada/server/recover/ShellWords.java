package io.jangada.server.recover;

import java.util.List;
import java.util.stream.Collectors;

/** Formats a command line that a POSIX shell splits into the same words. */
final class ShellWords {
    private ShellWords() {}

    static String join(String... words) {
        return join(List.of(words));
    }

    static String join(List<String> words) {
        return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String word) {
        return word.matches("[\\w@%+=:,./-]+")
                ? word
                : "'" + RecoveryReport.printable(word).replace("'", "'\\''") + "'";
    }
}
