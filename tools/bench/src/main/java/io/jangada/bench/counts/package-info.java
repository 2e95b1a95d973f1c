/** What an operation costs, in counts that depend little on the machine. */
@NullMarked
package io.jangada.bench.counts;

import org.jspecify.annotations.NullMarked;
