package io.jangada.node.internal.codec;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a member's state machine can read.
 *
 * @param name of the command codec; empty unless the state machine is typed
 * @param version the highest version of that codec, from 1
 * @param sessions whether the state machine has a result codec
 * @param timers whether it is timed; always true from release 0.8.0, which does not tell
 */
public record CodecSupport(String name, int version, boolean sessions, boolean timers) {
    /** Stands for a member that advertises nothing. */
    public static final CodecSupport DEFAULT = new CodecSupport("", 1, true, true);

    public static final int VERSION_MAX = 999_999_999;

    /** Stands for a state machine of which nothing is known. It fits every cluster. */
    public static final CodecSupport UNKNOWN = new CodecSupport("", VERSION_MAX, true, true);

    private static final Pattern TEXT =
            Pattern.compile("([\\w.-]{0,64}),([1-9][0-9]{0,8}),([01])(?:,([01]))?(?:,.*)?");

    public String format() {
        return name + "," + version + "," + (sessions ? 1 : 0) + "," + (timers ? 1 : 0);
    }

    /** Returns null if the text is malformed. Ignores fields that a later release appends. */
    public static @Nullable CodecSupport parse(String text) {
        Matcher fields = TEXT.matcher(text);
        return fields.matches()
                ? new CodecSupport(
                        fields.group(1),
                        Integer.parseInt(fields.group(2)),
                        fields.group(3).equals("1"),
                        !"0".equals(fields.group(4)))
                : null;
    }

    /**
     * An untyped member fits any codec, so that a cluster can become typed one member at a time.
     */
    public boolean conflictsWith(CodecSupport other) {
        return !name.isEmpty() && !other.name.isEmpty() && !name.equals(other.name);
    }

    /** What both can read. */
    CodecSupport intersect(CodecSupport other) {
        return new CodecSupport(
                name,
                Math.min(version, other.version),
                sessions && other.sessions,
                timers && other.timers);
    }
}
