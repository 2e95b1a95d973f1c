/** Backup and restore. */
@NullMarked
package io.jangada.e2e.backup;

import org.jspecify.annotations.NullMarked;
