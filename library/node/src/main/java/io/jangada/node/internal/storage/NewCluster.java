package io.jangada.node.internal.storage;

import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/**
 * The parameters for forcing a new single-member cluster after a permanent loss of quorum.
 *
 * @param clusterId the id of the new cluster; must be unique, so that members of the old cluster
 *     are rejected
 * @param members computes the new cluster's configuration from the latest one in the log and
 *     snapshots, which is null if they contain none
 */
public record NewCluster(long clusterId, Function<@Nullable Members, Members> members) {}
