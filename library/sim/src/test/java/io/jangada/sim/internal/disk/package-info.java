@NullMarked
package io.jangada.sim.internal.disk;

import org.jspecify.annotations.NullMarked;
