/** Members at their limits of memory, connections and size. */
@NullMarked
package io.jangada.server.it.limits;

import org.jspecify.annotations.NullMarked;
