/** The replicated time and timers of a {@link io.jangada.node.TimedStateMachine}. */
@NullMarked
package io.jangada.node.internal.timer;

import org.jspecify.annotations.NullMarked;
