/** The member's metrics and its health endpoints. */
@NullMarked
package io.jangada.server.monitor;

import org.jspecify.annotations.NullMarked;
