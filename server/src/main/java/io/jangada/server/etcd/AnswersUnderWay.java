package io.jangada.server.etcd;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes of answers that were given and not yet taken by their clients. A client that asks for much
 * and reads slowly, or not at all, keeps them in this member's memory; so they have an end.
 */
final class AnswersUnderWay {
    private static final long LEAST = 64L << 20;
    private static final int SHARE_OF_HEAP = 8;

    /** Smaller answers are not counted: they are bounded by how many calls may be under way. */
    private static final int SMALL = 4096;

    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    AnswersUnderWay(long max) {
        this.max = max;
    }

    /** At most an eighth of the heap, or 64 MiB where that is more. */
    static AnswersUnderWay ofHeap() {
        return new AnswersUnderWay(
                Math.max(LEAST, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP));
    }

    /**
     * Counts an answer of {@code size} bytes until {@code call} has ended, a very large one as half
     * of all. False where there is no room for it; where no other is under way there always is.
     */
    boolean take(Call call, int size) {
        return count(call, size, max);
    }

    /** The same for what was done already: it has to be told. */
    void add(Call call, int size) {
        count(call, size, Long.MAX_VALUE);
    }

    private boolean count(Call call, int size, long most) {
        if (size < SMALL) {
            return true;
        }
        // One whose client never takes it leaves room for others, but not for its like.
        long counted = Math.min(size, max / 2 + 1);
        long now = bytes.addAndGet(counted);
        if (now > most) {
            bytes.addAndGet(-counted);
            return false;
        }
        call.whenOver(() -> bytes.addAndGet(-counted));
        return true;
    }

    long bytes() {
        return bytes.get();
    }
}
