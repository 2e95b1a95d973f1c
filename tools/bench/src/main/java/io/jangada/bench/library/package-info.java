/** The library beside JRaft. */
@NullMarked
package io.jangada.bench.library;

import org.jspecify.annotations.NullMarked;
