package io.jangada.frontend.http;

import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The decoded target of a request.
 *
 * @param path the path, without repeated slashes
 * @param query the values of each query parameter
 */
public record RequestTarget(String path, Map<String, List<String>> query) {
    private static final Pattern SLASHES = Pattern.compile("//+");
    private static final Pattern MALFORMED_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");

    /** Returns null if {@code target} is not a path with valid escapes. */
    public static @Nullable RequestTarget parse(String target) {
        if (target.equals("*")) {
            return new RequestTarget("/", Map.of());
        }
        if (!target.startsWith("/")) {
            return null;
        }
        try {
            QueryStringDecoder decoder = new QueryStringDecoder(target);
            return new RequestTarget(
                    SLASHES.matcher(decoder.path()).replaceAll("/"),
                    parseQuery(decoder.rawQuery()));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Ignores a parameter with a malformed escape, as Go does. */
    private static Map<String, List<String>> parseQuery(String query) {
        if (query.isEmpty()) {
            return Map.of();
        }
        String wellFormed =
                Arrays.stream(query.split("&"))
                        .filter(MALFORMED_ESCAPE.asPredicate().negate())
                        .collect(Collectors.joining("&"));
        return new QueryStringDecoder(wellFormed, /* hasPath= */ false).parameters();
    }

    /** Returns the values of a query parameter, or an empty list. */
    public List<String> parameter(String name) {
        return query.getOrDefault(name, List.of());
    }
}
