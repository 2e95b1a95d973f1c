package io.jangada.embedded;

/**
 * An event or the answer to a query, with its place in the cluster's history.
 *
 * @param position a subscription that starts after it gets exactly the later events
 * @param <T> the type of the event or answer
 */
public record Positioned<T>(T value, RaftPosition position) {}
