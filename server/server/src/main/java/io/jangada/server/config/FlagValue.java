package io.jangada.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The text of one flag, with the conversions from which each {@link FlagType} is made. Errors and
 * warnings name the flag.
 *
 * @param warnings receives one line for each value that is replaced
 */
record FlagValue(Flag<?> flag, String text, List<String> warnings) {
    FlagValue asDefault() {
        return new FlagValue(flag, flag.defaultValue(), warnings);
    }

    boolean bool() throws StartupException {
        String word = text.toLowerCase(Locale.ROOT);
        return switch (word) {
            case "true", "1", "t" -> true;
            case "false", "0", "f" -> false;
            default -> throw malformed(word, "neither true nor false");
        };
    }

    String oneOf(String... choices) throws StartupException {
        String word = text.toLowerCase(Locale.ROOT);
        if (!List.of(choices).contains(word)) {
            throw malformed(word, "not one of " + String.join(", ", choices));
        }
        return word;
    }

    List<MemberUrl> urls() throws StartupException {
        return text.isEmpty() ? List.of() : MemberUrl.parseList(flag.name(), text);
    }

    BigInteger integer() throws StartupException {
        BigInteger value =
                GoSyntax.integer(text).orElseThrow(() -> malformed(text, "not an integer"));
        if (text.matches("0[0-7]+") && !value.equals(new BigInteger(text))) {
            warn(text + " is octal, as in etcd; using " + value);
        }
        return value;
    }

    long inRange(long min, long max) throws StartupException {
        BigInteger value = integer();
        if (!value.equals(BigInteger.valueOf(clamp(value, min, max)))) {
            throw outOfRange(min, max, value);
        }
        return value.longValue();
    }

    long clamped(long min, long max) throws StartupException {
        BigInteger value = integer();
        if (value.signum() < 0) {
            throw new StartupException(flag + " must not be negative, was " + value);
        }
        long used = clamp(value, min, max);
        if (!value.equals(BigInteger.valueOf(used))) {
            String bound = used == max ? "above the maximum" : "below the minimum";
            warn(value + " is " + bound + "; using " + used);
        }
        return used;
    }

    static long clamp(BigInteger value, long min, long max) {
        return value.max(BigInteger.valueOf(min)).min(BigInteger.valueOf(max)).longValue();
    }

    Duration duration() throws StartupException {
        return GoSyntax.duration(text)
                .orElseThrow(() -> malformed(text, "not a duration such as 5s or 10m"));
    }

    /** Also accepts leading days of 24 hours, which Go's syntax lacks. */
    Duration durationWithDays() throws StartupException {
        String inHours =
                Pattern.compile("^(\\d{1,9}(?:\\.\\d{1,9})?)d")
                        .matcher(text)
                        .replaceFirst(days ->
                                new BigDecimal(days.group(1))
                                                .multiply(BigDecimal.valueOf(24))
                                                .toPlainString()
                                        + "h");
        return GoSyntax.duration(inHours)
                .orElseThrow(() -> malformed(text, "not a duration such as 90m, 12h or 7d"));
    }

    /** Raises {@code given} to {@code min}, or returns zero if it is not positive. */
    Duration interval(Duration given, Duration min) {
        if (given.isPositive() && given.compareTo(min) < 0) {
            warn(text + " is below the minimum; using " + min.toMillis() + "ms");
            return min;
        }
        return given.isPositive() ? given : Duration.ZERO;
    }

    void warn(String message) {
        warnings.add(flag + " " + message);
    }

    StartupException malformed(String given, String what) {
        return new StartupException(flag + ": \"" + given + "\" is " + what);
    }

    StartupException outOfRange(Object min, Object max, Object given) {
        return new StartupException(
                "%s must be between %s and %s, was %s".formatted(flag, min, max, given));
    }
}
