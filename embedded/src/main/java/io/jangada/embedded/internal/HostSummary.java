package io.jangada.embedded.internal;

import io.jangada.embedded.HostStatus;

import java.util.SortedMap;

/** The contents of a {@link HostStatus}. */
public record HostSummary(
        int groups,
        int leaders,
        boolean ready,
        boolean draining,
        SortedMap<Long, String> failed,
        SortedMap<Long, String> leaderless,
        SortedMap<Long, String> degraded) {}
