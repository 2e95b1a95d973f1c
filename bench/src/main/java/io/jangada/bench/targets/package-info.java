/** The table of targets, and its chart. */
@NullMarked
package io.jangada.bench.targets;

import org.jspecify.annotations.NullMarked;
