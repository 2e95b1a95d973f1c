/**
 * Snapshots and log compaction. On the Raft thread, {@code SnapshotCoordinator} decides when to
 * save, offer, install and compact. On the snapshot thread, {@code SnapshotWorker} writes, serves,
 * downloads and restores the files.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.snapshot;

import org.jspecify.annotations.NullMarked;
