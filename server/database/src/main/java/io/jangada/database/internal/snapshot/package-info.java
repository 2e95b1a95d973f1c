/** The portable snapshot, which backups and cluster version 1 use. */
@NullMarked
package io.jangada.database.internal.snapshot;

import org.jspecify.annotations.NullMarked;
