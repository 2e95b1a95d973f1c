package io.jangada.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.ByteText;
import io.jangada.client.Range;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The keys that a revert covers.
 *
 * @param ranges disjoint and in key order; they hold the selected keys, and may hold others
 */
record KeySelection(List<Range> ranges, Pattern keys) {

    /** The strings are {@link ByteText}, which sorts as keys do. */
    static KeySelection of(List<String> prefixes, List<String> patterns) {
        TreeSet<String> starts = new TreeSet<>(prefixes);
        StringJoiner regex = new StringJoiner("|");
        prefixes.forEach(prefix -> regex.add(Pattern.quote(prefix) + ".*"));
        for (String pattern : patterns) {
            starts.add(pattern.split("\\*", 2)[0]);
            regex.add(toRegex(pattern) + (pattern.endsWith("/") ? ".*" : ""));
        }
        List<Range> ranges = new ArrayList<>();
        while (!starts.isEmpty()) {
            String start = starts.first();
            ranges.add(Range.prefix(ByteText.toByteString(start)));
            starts.removeIf(covered -> covered.startsWith(start));
        }
        return new KeySelection(ranges, Pattern.compile(regex.toString(), Pattern.DOTALL));
    }

    private static String toRegex(String pattern) {
        StringBuilder regex = new StringBuilder();
        for (String part : pattern.splitWithDelimiters("\\*+", 0)) {
            regex.append(
                    part.equals("*") ? "[^/]*" : part.startsWith("*") ? ".*" : Pattern.quote(part));
        }
        return regex.toString();
    }

    boolean contains(ByteString key) {
        return keys.matcher(ByteText.of(key)).matches();
    }
}
