/**
 * What every member keeps on its own disk for the continuous backup: its newest commands in a
 * {@link io.jangada.backup.archive.spool.ChangeSpool}, and the lineage that identifies their
 * history.
 */
@NullMarked
package io.jangada.backup.archive.spool;

import org.jspecify.annotations.NullMarked;
