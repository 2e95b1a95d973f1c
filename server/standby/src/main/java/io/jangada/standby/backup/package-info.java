/** Records the commands of a standby for the continuous backup, and repeats them in a restore. */
@NullMarked
package io.jangada.standby.backup;

import org.jspecify.annotations.NullMarked;
