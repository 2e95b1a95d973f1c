/**
 * The whole protocol as one pure state machine: the Raft core, and every rule that drops, rewrites,
 * delays or adds to its messages. The driver, the model checker and the playground all step {@link
 * io.jangada.node.internal.protocol.Protocol}.
 *
 * <p>Nothing here reads a clock, takes a lock, logs or does I/O. A new rule keeps its timeouts in
 * {@code RuleTimers}, reads its surroundings from {@code Facts}, and acts through a {@code
 * ProtocolOutput}. The model checker copies and compares its fields, except {@code transient} ones.
 */
@NullMarked
package io.jangada.node.internal.protocol;

import org.jspecify.annotations.NullMarked;
