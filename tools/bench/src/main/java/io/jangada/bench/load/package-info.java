/** The load generators. */
@NullMarked
package io.jangada.bench.load;

import org.jspecify.annotations.NullMarked;
