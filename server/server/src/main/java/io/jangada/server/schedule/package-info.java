/** Runs a member's passive parts, so that no timer needs a thread of its own. */
@NullMarked
package io.jangada.server.schedule;

import org.jspecify.annotations.NullMarked;
