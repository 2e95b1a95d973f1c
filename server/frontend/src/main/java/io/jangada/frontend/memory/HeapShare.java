package io.jangada.frontend.memory;

import java.util.Locale;

/** The parts into which {@link MemoryBudget#bytesOf} divides the heap. */
public enum HeapShare {
    /** The {@link MemoryAccount}. */
    ACCOUNT,

    /** The objects of an idle member. */
    MEMBER,

    /** Entries and snapshot chunks on their way between peers, the log and the store. */
    RAFT,

    /** The store's cache of keys, and its unwritten changes. */
    STORE_CACHE,

    /** Free for the collector, and for the account's loan and its overdraft of one request. */
    HEADROOM;

    /** Returns the name in metrics and in the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
