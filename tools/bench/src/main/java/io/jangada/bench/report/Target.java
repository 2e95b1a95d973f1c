package io.jangada.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/**
 * The limit that a {@link Figure} should keep.
 *
 * @param isRatio whether the limit applies to the ratio to the peer, or else to Jangada's own value
 */
public record Target(Bound bound, double limit, boolean isRatio) {
    /** The side of the limit on which the target is met. */
    public enum Bound {
        AT_LEAST,
        ABOVE,
        AT_MOST,
        BELOW;

        public Target ratio(double limit) {
            return new Target(this, limit, true);
        }

        public Target value(double limit) {
            return new Target(this, limit, false);
        }
    }

    boolean isMet(double measured) {
        return switch (bound) {
            case AT_LEAST -> measured >= limit;
            case ABOVE -> measured > limit;
            case AT_MOST -> measured <= limit;
            case BELOW -> measured < limit;
        };
    }

    /**
     * Returns a text such as "ratio at most 0.75", or "at most 1 s" for a value in {@code unit}.
     */
    public String describe(String unit) {
        String side = bound.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        BigDecimal rounded = BigDecimal.valueOf(limit).round(new MathContext(3));
        String text = side + " " + rounded.stripTrailingZeros().toPlainString();
        return isRatio ? "ratio " + text : text + " " + unit;
    }
}
