/** What a run reports when an invariant of {@code docs/contributing/rules.md} does not hold. */
@NullMarked
package io.jangada.sim.check;

import org.jspecify.annotations.NullMarked;
