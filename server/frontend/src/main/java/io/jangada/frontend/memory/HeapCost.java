package io.jangada.frontend.memory;

/** Tells what an object takes of the heap. */
public final class HeapCost {
    /** G1 aims at 2,048 regions, whose size is a power of two from 1 to 32 MiB. */
    private static final long REGION_BYTES =
            Math.clamp(
                    Long.highestOneBit(Runtime.getRuntime().maxMemory() / 2048 * 2 - 1),
                    1 << 20,
                    32 << 20);

    /** The array's own header, and those that the log and the store put before a value. */
    private static final long HEADER_BYTES = 256;

    private HeapCost() {}

    /** An array of half a region or more takes whole regions, so up to twice its length. */
    public static long ofArray(long length) {
        long bytes = length + HEADER_BYTES;
        return bytes < REGION_BYTES / 2 ? length : Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES;
    }
}
