package io.jangada.node.internal.disk;

/**
 * The ids that tie blocks, records and snapshot chunks to one member's directory. {@code group} is
 * the Raft group, which is always 0 on disk.
 */
public record StorageId(long clusterId, long incarnation, int group) {}
