package io.jangada.database;

/**
 * Observes how a {@link DurableDatabase} moves its store from the heap to the disk. The apply
 * thread calls it. Sizes of the store are those that count against the quota.
 */
public interface ConversionListener {

    /** The conversion of a store of {@code storeBytes} has started, or has started again. */
    default void started(long storeBytes) {}

    /** The store stays on the heap until the disk has {@code neededBytes} free. */
    default void postponed(long neededBytes, long usableBytes) {}

    /** The conversion was given up, because a snapshot is being restored to the disk instead. */
    default void superseded() {}

    /** The store is durably on disk, with the log up to {@code index}. */
    default void finished(long index, long storeBytes) {}
}
