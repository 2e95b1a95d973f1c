/** The port through which a standby reads its source. */
@NullMarked
package io.jangada.standby.source;

import org.jspecify.annotations.NullMarked;
