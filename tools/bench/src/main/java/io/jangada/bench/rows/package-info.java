/** The table of all benchmark rows, what they measure, and their targets. */
@NullMarked
package io.jangada.bench.rows;

import org.jspecify.annotations.NullMarked;
