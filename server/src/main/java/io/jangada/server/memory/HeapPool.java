package io.jangada.server.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The heap that a member's clients can fill. Each {@link Use} has a guaranteed part, and beyond it
 * draws on a part that all have in common, so one use can be large but all together are bounded.
 * Thread-safe.
 *
 * <p>Each use counts its own bytes and asks for {@link #freeBytes} before it grows. Two that grow
 * at the same moment can thus exceed the common part by one reservation.
 */
public final class HeapPool {
    /** All parts are in 64ths of the heap. */
    private static final int PARTS = 64;

    private static final int COMMON_PARTS = 16;

    /** What takes the heap. */
    public enum Use {
        LEASES(2, 0),
        /** Open watch, lock and election calls, and their watchers. */
        WATCHES(4, 0),
        REQUESTS(4, 1),
        RESPONSES(8, 1);

        private final int guaranteedParts;

        /** The common heap that this use may not take, so that a burst leaves room for watchers. */
        private final int sparedParts;

        Use(int guaranteedParts, int sparedParts) {
            this.guaranteedParts = guaranteedParts;
            this.sparedParts = sparedParts;
        }
    }

    private static final Use[] USES = Use.values();

    private final long partBytes;
    private final Map<Use, LongSupplier> usedBytes = new ConcurrentHashMap<>();

    public HeapPool(long heapBytes) {
        this.partBytes = heapBytes / PARTS;
    }

    /** Sets the source of the bytes that {@code use} holds. It must take no lock. */
    public void track(Use use, LongSupplier bytes) {
        usedBytes.put(use, bytes);
    }

    /** Returns the most that {@code use} can hold, while the others keep to their own parts. */
    public long bytesMax(Use use) {
        return (use.guaranteedParts + COMMON_PARTS - use.sparedParts) * partBytes;
    }

    /** Returns by how much {@code use} may grow now. */
    public long freeBytes(Use use) {
        long common = (COMMON_PARTS - use.sparedParts) * partBytes;
        for (Use other : USES) {
            common -= other == use ? 0 : Math.max(0, bytesBeyondGuarantee(other));
        }
        return Math.max(0, Math.max(0, common) - bytesBeyondGuarantee(use));
    }

    private long bytesBeyondGuarantee(Use use) {
        return usedBytes.getOrDefault(use, () -> 0).getAsLong() - use.guaranteedParts * partBytes;
    }
}
