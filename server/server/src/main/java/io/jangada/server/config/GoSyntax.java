package io.jangada.server.config;

import io.jangada.api.internal.GoDuration;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses integers and durations in the forms that etcd accepts, which are those of Go and YAML. */
final class GoSyntax {
    /** Longer text is rejected, which bounds the cost of arbitrary-precision arithmetic. */
    private static final int LENGTH_MAX = 100;

    private static final Pattern PREFIXED = Pattern.compile("([+-]?)0([xob]?)([0-9a-f]+)");
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(e[+-]?[0-9]{1,3})?");

    private GoSyntax() {}

    /**
     * Parses {@code 16}, {@code 0x10}, {@code 0o20}, {@code 020}, {@code 0b1_0000} or {@code
     * 1.6e+01}. Templates write the last form for large values. Returns empty for a fraction.
     */
    static Optional<BigInteger> integer(String text) {
        if (text.length() > LENGTH_MAX || text.startsWith("_")) {
            return Optional.empty();
        }
        String digits = text.replace("_", "").toLowerCase(Locale.ROOT);
        Matcher prefixed = PREFIXED.matcher(digits);
        if (prefixed.matches()) {
            int radix =
                    switch (prefixed.group(2)) {
                        case "x" -> 16;
                        case "b" -> 2;
                        default -> 8;
                    };
            if (prefixed.group(3).chars().allMatch(c -> Character.digit(c, radix) >= 0)) {
                return Optional.of(new BigInteger(prefixed.group(1) + prefixed.group(3), radix));
            }
        }
        Matcher decimal = DECIMAL.matcher(digits);
        if (!decimal.matches()) {
            return Optional.empty();
        }
        if (!digits.contains(".") && decimal.group(3) == null) {
            // Initializing BigDecimal would slow down every start.
            return Optional.of(new BigInteger(digits));
        }
        BigDecimal number = new BigDecimal(digits).stripTrailingZeros();
        return number.scale() <= 0 ? Optional.of(number.toBigInteger()) : Optional.empty();
    }

    /** Parses a {@link GoDuration}. Returns empty if the text is malformed or too long. */
    static Optional<Duration> duration(String text) {
        int signLength = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        if (text.length() - signLength > LENGTH_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(GoDuration.parse(text));
        } catch (GoDuration.SyntaxException malformed) {
            return Optional.empty();
        }
    }
}
