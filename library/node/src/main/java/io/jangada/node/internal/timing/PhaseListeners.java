package io.jangada.node.internal.timing;

import org.jspecify.annotations.Nullable;

/** Passes a {@link PhaseListener} through the public methods, which have no parameter for one. */
public final class PhaseListeners {
    private static final ThreadLocal<@Nullable PhaseListener> NEXT = new ThreadLocal<>();

    /** Spares a process that never attaches a listener every lookup. */
    private static volatile boolean used;

    private PhaseListeners() {}

    /**
     * Attaches {@code listener} to the first proposal or read that {@code submit} makes on this
     * thread.
     */
    public static void attach(PhaseListener listener, Runnable submit) {
        if (!used) {
            used = true;
        }
        NEXT.set(listener);
        try {
            submit.run();
        } finally {
            NEXT.set(null);
        }
    }

    /** Returns the listener for the request that this thread is making, at most once. */
    public static @Nullable PhaseListener take() {
        PhaseListener listener = used ? NEXT.get() : null;
        if (listener != null) {
            NEXT.set(null);
        }
        return listener;
    }
}
