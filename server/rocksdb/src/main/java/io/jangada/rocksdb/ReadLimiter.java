package io.jangada.rocksdb;

import io.jangada.kv.engine.NotCachedException;

import java.util.concurrent.locks.ReentrantLock;

/**
 * Admits one read at a time once the engine has met an oversized key, until it is closed. For each
 * file, a read holds an index, a block and the current key, whether the cache has room or not.
 * Thread-safe.
 */
final class ReadLimiter {
    /** A key above this part of the engine's memory is oversized. */
    private static final int OVERSIZED_DIVISOR = 56;

    private final ReentrantLock turn = new ReentrantLock(/* fair= */ true);
    private final long ordinaryKeyBytesMax;
    private volatile boolean serial;

    ReadLimiter(long memoryBytes) {
        ordinaryKeyBytesMax = memoryBytes / OVERSIZED_DIVISOR;
    }

    void observeKey(int keyBytes) {
        if (keyBytes > ordinaryKeyBytesMax) {
            serial = true;
        }
    }

    boolean isSerial() {
        return serial;
    }

    /**
     * Waits for this thread's turn. A read may be nested in another.
     *
     * @throws NotCachedException if it would have to wait, and must not
     */
    @SuppressWarnings("LockNotBeforeTry")
    void enter(boolean mayWait) {
        if (!serial) {
            return;
        }
        if (mayWait) {
            turn.lock();
        } else if (!turn.tryLock()) {
            throw new NotCachedException();
        }
    }

    /** A read that began before the first oversized key holds no turn. */
    void exit() {
        if (turn.isHeldByCurrentThread()) {
            turn.unlock();
        }
    }
}
