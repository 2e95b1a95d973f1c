package io.jangada.raft.internal;

/**
 * Coverage counters: the core reports each rare code path that it takes, so that a simulation can
 * tell which ones it reached.
 */
@FunctionalInterface
public interface Probes {
    /** Ignores all reports. */
    Probes NONE = name -> {};

    /** Reports that the path {@code name} was taken. Called on the thread that steps the core. */
    void hit(String name);
}
