/** Tests of the timers, on clocks that the tests advance. */
@NullMarked
package io.jangada.database.internal.timer;

import org.jspecify.annotations.NullMarked;
