/**
 * A member's durable state: the write-ahead log, the term and vote, the identity, and the snapshot
 * files. {@code node/FORMATS.md} describes the formats.
 *
 * <p>Start with {@link io.jangada.node.storage.Disk} (the file system interface), {@link
 * WriteAheadLog} (the log that the driver uses) and {@link Recovery} (how a directory is opened).
 * The internal packages {@code wal}, {@code recovery}, {@code snapshotfile} and {@code disk}
 * implement them.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.storage;

import org.jspecify.annotations.NullMarked;
