package io.jangada.raft;

import org.jspecify.annotations.Nullable;

/**
 * A server's role, term and log positions at one moment.
 *
 * @param role the server's role
 * @param leader the leader of {@code currentTerm}, or null if it is unknown
 * @param firstLogIndex the first index that is not compacted; {@code lastLogIndex + 1} if the log
 *     is empty
 * @param snapshotIndex the last index that the newest snapshot covers; 0 if there is no snapshot
 * @param durableIndex the last index that is durable in this server's own log
 */
public record Status(
        ServerId self,
        Standing role,
        long currentTerm,
        @Nullable ServerId leader,
        long firstLogIndex,
        long snapshotIndex,
        long lastLogIndex,
        long durableIndex,
        long commitIndex,
        long lastApplied) {}
