package io.jangada.standby.follow;

/**
 * A standby's quota refuses nothing before the promotion, when it would be too late to learn of it.
 */
final class QuotaCheck {
    private QuotaCheck() {}

    /** Returns the problem of a standby with this much data, or nothing. */
    static String describe(long bytes, long quotaBytes) {
        return bytes < quotaBytes
                ? ""
                : "the data has %d bytes, so the standby's quota of %d would refuse all puts; raise --quota-backend-bytes, or compact the source"
                        .formatted(bytes, quotaBytes);
    }
}
