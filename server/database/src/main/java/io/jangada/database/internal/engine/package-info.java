/** The database in a storage engine: commits, checkpoints and restoring. */
@NullMarked
package io.jangada.database.internal.engine;

import org.jspecify.annotations.NullMarked;
