package io.jangada.node.internal.runtime;

/**
 * A monotonic time source, such as {@code System::nanoTime}. A member calls it from several
 * threads.
 */
@FunctionalInterface
public interface Clock {
    /** Returns the time in nanoseconds since an arbitrary origin. The value never decreases. */
    long now();
}
