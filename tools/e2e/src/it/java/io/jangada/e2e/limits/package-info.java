/** Members at their limits of memory, connections and size. */
@NullMarked
package io.jangada.e2e.limits;

import org.jspecify.annotations.NullMarked;
