/** Measurements of two systems, side by side. */
@NullMarked
package io.jangada.bench.report;

import org.jspecify.annotations.NullMarked;
