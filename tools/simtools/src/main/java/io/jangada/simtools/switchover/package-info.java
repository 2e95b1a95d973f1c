/**
 * Runs two real clusters that take over from each other. Start with {@link
 * io.jangada.simtools.switchover.PairOperator}.
 */
@NullMarked
package io.jangada.simtools.switchover;

import org.jspecify.annotations.NullMarked;
