package io.jangada.node.session;

import java.util.HexFormat;

/**
 * The id of a client session. It is valid at every member of the cluster that opened it.
 *
 * @param index the log index at which the session was opened
 * @param nonce a random number. A cluster that is restored from a backup uses log indexes again,
 *     and the nonce keeps it from mistaking an old session for a new one with the same index
 */
public record SessionId(long index, long nonce) {
    private static final int DIGITS = 32;

    /**
     * Reads the result of {@link #toString}.
     *
     * @throws IllegalArgumentException unless {@code text} is 32 hexadecimal digits
     */
    public static SessionId parse(String text) {
        if (text.length() != DIGITS || !text.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("a session id must be 32 hexadecimal digits");
        }
        return new SessionId(
                HexFormat.fromHexDigitsToLong(text, 0, DIGITS / 2),
                HexFormat.fromHexDigitsToLong(text, DIGITS / 2, DIGITS));
    }

    /** Returns the index and the nonce as 16 hexadecimal digits each. */
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(index) + HexFormat.of().toHexDigits(nonce);
    }
}
