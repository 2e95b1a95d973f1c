/**
 * Runs the parts of a member, and wakes them when work arrives. A {@code PartScheduler} chooses the
 * threads; by default, {@code PartThreads} gives each part its own, and {@code SharedScheduler}
 * runs many members on a few.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.thread;

import org.jspecify.annotations.NullMarked;
