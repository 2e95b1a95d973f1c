/**
 * Reads a timeline for the tools: {@link io.jangada.backup.archive.restore.TimelineReport} lists
 * the moments that it can restore, and {@link io.jangada.backup.archive.restore.Replay} rebuilds
 * the store of one.
 */
@NullMarked
package io.jangada.backup.archive.restore;

import org.jspecify.annotations.NullMarked;
