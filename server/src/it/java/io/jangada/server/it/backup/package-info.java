/** Backup and restore. */
@NullMarked
package io.jangada.server.it.backup;

import org.jspecify.annotations.NullMarked;
