@NullMarked
package io.jangada.sim.internal.load;

import org.jspecify.annotations.NullMarked;
