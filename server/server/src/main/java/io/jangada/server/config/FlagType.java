package io.jangada.server.config;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The syntax and the bounds of a flag's value. A value that etcd accepts and this server cannot
 * honour is replaced by the nearest one that it can, with a warning.
 *
 * @param placeholder stands for the value in the help
 */
public record FlagType<T>(String placeholder, Parser<T> parser) {
    /** The placeholder of a duration, such as {@code 5s}. */
    static final String TIME = "TIME";

    static final FlagType<Boolean> SWITCH = new FlagType<>("true|false", FlagValue::bool);
    static final FlagType<String> FILE = text("FILE");
    static final FlagType<List<MemberUrl>> URLS = new FlagType<>("URLS", FlagValue::urls);

    /** Templates repeat a URL when the address of the host is the loopback address. */
    static final FlagType<List<MemberUrl>> LISTEN_URLS =
            URLS.map(urls -> urls.stream().distinct().toList());

    interface Parser<T> {
        T parse(FlagValue value) throws StartupException;
    }

    /** Text, or a comma-separated list, that the reader interprets. */
    static FlagType<String> text(String placeholder) {
        return new FlagType<>(placeholder, FlagValue::text);
    }

    static FlagType<String> oneOf(String... choices) {
        return new FlagType<>(String.join("|", choices), value -> value.oneOf(choices));
    }

    /** An integer that is refused outside the bounds. */
    static FlagType<Long> inRange(String placeholder, long min, long max) {
        return new FlagType<>(placeholder, value -> value.inRange(min, max));
    }

    /** An integer that is unsigned in etcd, and is moved within the bounds. */
    static FlagType<Long> clamped(String placeholder, long min, long max) {
        return new FlagType<>(placeholder, value -> value.clamped(min, max));
    }

    /**
     * An unsigned integer that means the default below {@code min}, and is refused above {@code
     * max}.
     */
    static FlagType<Long> defaultBelowRange(String placeholder, long min, long max) {
        return new FlagType<>(
                placeholder,
                value -> {
                    long given = value.clamped(0, Long.MAX_VALUE);
                    if (min <= given) {
                        return value.inRange(min, max);
                    }
                    long used = value.asDefault().inRange(min, max);
                    value.warn(
                            "%d is not between %d and %d; using %d"
                                    .formatted(given, min, max, used));
                    return used;
                });
    }

    /** An integer that is refused unless it is positive, and lowered to {@code max}. */
    static FlagType<Long> positive(String placeholder, long max) {
        return new FlagType<>(
                placeholder,
                value -> {
                    long given = value.clamped(0, max);
                    return given > 0 ? given : value.inRange(1, max);
                });
    }

    /** A count that is signed in etcd, where a negative one acts as zero. */
    static FlagType<Long> signedCount(long max) {
        return new FlagType<>("COUNT", value -> FlagValue.clamp(value.integer(), 0, max));
    }

    /** A duration that is raised to {@code min}. Zero or less gives zero. */
    static FlagType<Duration> interval(Duration min) {
        return new FlagType<>(TIME, value -> value.interval(value.duration(), min));
    }

    /** An {@link #interval} that is refused if it is negative or above {@code max}. */
    static FlagType<Duration> strictInterval(Duration min, Duration max) {
        return new FlagType<>(
                TIME,
                value -> {
                    Duration given = value.duration();
                    if (given.isNegative() || given.compareTo(max) > 0) {
                        throw value.outOfRange(0, max.toHours() + "h", value.text());
                    }
                    return value.interval(given, min);
                });
    }

    /**
     * A duration that may have days. It is refused outside the bounds, which are whole seconds and
     * whole hours.
     */
    static FlagType<Duration> durationInRange(Duration min, Duration max) {
        return new FlagType<>(
                TIME,
                value -> {
                    Duration given = value.durationWithDays();
                    if (given.compareTo(min) < 0 || given.compareTo(max) > 0) {
                        throw value.outOfRange(
                                min.toSeconds() + "s", max.toHours() + "h", value.text());
                    }
                    return given;
                });
    }

    /** Whole milliseconds, moved within the bounds. Zero or less gives zero. */
    static FlagType<Duration> clampedInterval(Duration min, Duration max) {
        return new FlagType<>(
                TIME,
                value -> {
                    Duration given = value.duration();
                    if (!given.isPositive()) {
                        return Duration.ZERO;
                    }
                    long millis = Math.clamp(given.toMillis(), min.toMillis(), max.toMillis());
                    if (millis != given.toMillis()) {
                        value.warn(value.text() + " is out of range; using " + millis + "ms");
                    }
                    return Duration.ofMillis(millis);
                });
    }

    /** Makes the value {@code unset} mean the default, as zero does for several of etcd's flags. */
    FlagType<T> defaultAt(T unset) {
        return new FlagType<>(
                placeholder,
                value -> {
                    T given = parser.parse(value);
                    return given.equals(unset) ? parser.parse(value.asDefault()) : given;
                });
    }

    <R> FlagType<R> map(Function<T, R> conversion) {
        return new FlagType<>(placeholder, value -> conversion.apply(parser.parse(value)));
    }
}
