/** The memory budget of a member, and the means to give its JVM the heap that it needs. */
@NullMarked
package io.jangada.server.memory;

import org.jspecify.annotations.NullMarked;
