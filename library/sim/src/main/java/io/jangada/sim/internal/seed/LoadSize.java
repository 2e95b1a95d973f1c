package io.jangada.sim.internal.seed;

/**
 * The size of a workload.
 *
 * @param clients the number of concurrent clients
 * @param keys the number of keys that they share
 * @param pause the mean time between two requests of a client, in nanoseconds
 * @param valueBytes the upper bound of a value's padding, in bytes
 */
public record LoadSize(int clients, int keys, long pause, int valueBytes) {}
