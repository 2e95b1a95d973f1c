/**
 * The replicated state of a standby, and the commands that change it. Start with {@link
 * io.jangada.standby.state.StandbyMachine}.
 */
@NullMarked
package io.jangada.standby.state;

import org.jspecify.annotations.NullMarked;
