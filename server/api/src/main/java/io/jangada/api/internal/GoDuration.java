package io.jangada.api.internal;

import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations in the syntax of Go's {@code time.ParseDuration}, which the flags of etcd and
 * etcdctl use.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class GoDuration {
    /** A number and its unit. The unit may start with the micro sign or the Greek letter mu. */
    private static final Pattern COMPONENT =
            Pattern.compile("([0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)([\u00b5\u03bc]?[a-z]*)");

    private static final BigInteger NANOS_MAX = BigInteger.valueOf(Long.MAX_VALUE);

    private GoDuration() {}

    /**
     * Parses text such as {@code 0}, {@code 500ms}, {@code 1h30m}, {@code .5h} or {@code -1s}. The
     * result saturates at 292 years, so {@link Duration#toNanos} does not overflow.
     *
     * @throws SyntaxException if the text is not a duration
     */
    public static Duration parse(String text) throws SyntaxException {
        boolean negative = text.startsWith("-");
        String unsigned = negative || text.startsWith("+") ? text.substring(1) : text;
        if (unsigned.equals("0")) {
            return Duration.ZERO;
        }
        Matcher component = COMPONENT.matcher(unsigned);
        BigInteger nanos = BigInteger.ZERO;
        int offset = 0;
        do {
            if (!component.region(offset, unsigned.length()).lookingAt()) {
                throw new SyntaxException("invalid duration");
            }
            nanos = nanos.add(multiply(component.group(1), unitNanos(component.group(2))));
            offset = component.end();
        } while (offset < unsigned.length());
        Duration duration = Duration.ofNanos(nanos.min(NANOS_MAX).longValue());
        return negative ? duration.negated() : duration;
    }

    /** Rounds down, as Go does. Initializing BigDecimal would slow down every client command. */
    private static BigInteger multiply(String decimal, long factor) {
        int point = decimal.indexOf('.');
        int fractionDigits = point < 0 ? 0 : decimal.length() - point - 1;
        return new BigInteger(decimal.replace(".", ""))
                .multiply(BigInteger.valueOf(factor))
                .divide(BigInteger.TEN.pow(fractionDigits));
    }

    private static long unitNanos(String unit) throws SyntaxException {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "\u00b5s", "\u03bcs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000;
            case "m" -> 60_000_000_000L;
            case "h" -> 3_600_000_000_000L;
            case "" -> throw new SyntaxException("missing unit in duration");
            default -> throw new SyntaxException("unknown unit \"" + unit + "\" in duration");
        };
    }

    /** The text is not a duration. The message is Go's, without the quoted text at its end. */
    public static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1;

        private SyntaxException(String message) {
            super(message);
        }
    }
}
