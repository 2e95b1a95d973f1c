/** The requests that make the JVM compile a member's code before its clients need it. */
@NullMarked
package io.jangada.server.warmup;

import org.jspecify.annotations.NullMarked;
