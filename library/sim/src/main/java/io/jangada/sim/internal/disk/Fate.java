package io.jangada.sim.internal.disk;

/**
 * Decides what a power cut does to each write that is not yet durable: a sector, a file size or a
 * directory change.
 */
@FunctionalInterface
public interface Fate {
    /** Returns the outcome for the pending item with this number, counted from 0. */
    Landing of(int number);
}
