package io.jangada.server.etcd.state;

/** Derives the limits for key-value results from this member's memory. */
public final class ResultSizeLimits {
    /**
     * A larger result, as {@code StoredPairs.bytesOf} counts it, stays on disk and is streamed.
     * Every result that a session caches is smaller.
     */
    public static final long INLINE_BYTES_MAX = 256 << 10;

    /**
     * A scan may collect this many keys without waiting for memory: few scans run at a time. A
     * larger result in key order keeps none, and is scanned again while it is sent.
     */
    public static final long UNRESERVED_KEYS = 1 << 15;

    /** The heap for each pair of a result while it is sorted. */
    public static final long SORT_BYTES_PER_KEY = 32;

    private ResultSizeLimits() {}

    /** Returns the part of the memory account that one response may take. */
    public static long oneResponseBytesMax(long accountBytes) {
        return accountBytes / 2;
    }
}
