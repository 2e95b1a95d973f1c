/**
 * Runs the parts of a member, and wakes them when work arrives. The {@code Placement} of a {@code
 * Scheduler} chooses the threads: one for each agent, or a few for many members.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.thread;

import org.jspecify.annotations.NullMarked;
