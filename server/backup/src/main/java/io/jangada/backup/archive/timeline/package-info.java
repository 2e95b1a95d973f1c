/**
 * The names and formats of the files that hold one history of a cluster in a target. Start with
 * {@link io.jangada.backup.archive.timeline.Timeline}.
 */
@NullMarked
package io.jangada.backup.archive.timeline;

import org.jspecify.annotations.NullMarked;
