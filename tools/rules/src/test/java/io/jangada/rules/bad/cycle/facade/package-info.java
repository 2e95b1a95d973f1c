/** An exported package with a facade and a value. */
@NullMarked
package io.jangada.rules.bad.cycle.facade;

import org.jspecify.annotations.NullMarked;
