package io.jangada.server.http;

import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The decoded target of a request.
 *
 * @param path the path, without repeated slashes
 * @param query the values of each query parameter
 */
public record RequestTarget(String path, Map<String, List<String>> query) {
    private static final Pattern SLASHES = Pattern.compile("//+");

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
                    SLASHES.matcher(decoder.path()).replaceAll("/"), decoder.parameters());
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Returns the values of a query parameter, or an empty list. */
    public List<String> parameter(String name) {
        return query.getOrDefault(name, List.of());
    }
}
