package io.jangada.embedded;

/**
 * A point in the history of one cluster or group, after which a subscription can start. It is valid
 * at every member and for every client, so an application may store its three numbers.
 *
 * @param clusterId tells this log from that of a cluster that was restored, forced or founded
 *     again. It is not the id that tools show
 * @param index a log index
 * @param ordinal counts a topic's events at that index from 0; {@link Integer#MAX_VALUE} is after
 *     all events of all topics there
 */
public record RaftPosition(long clusterId, long index, int ordinal) {}
