/**
 * A member's durable state: the write-ahead log, the term and vote, the identity, and the snapshot
 * files. {@code node/FORMATS.md} describes the formats.
 *
 * <p>Start with {@link io.jangada.node.storage.Disk} (the file system interface), {@link
 * io.jangada.node.storage.Journal} (the write-ahead log that the driver uses) and {@link
 * io.jangada.node.storage.Recovery} (how a directory is opened). The internal packages {@code wal},
 * {@code recovery}, {@code snapshotfile} and {@code disk} implement them.
 */
@NullMarked
package io.jangada.node.storage;

import org.jspecify.annotations.NullMarked;
