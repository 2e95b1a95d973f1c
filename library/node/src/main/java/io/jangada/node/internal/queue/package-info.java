/**
 * The bounded queues through which callers and the member's threads hand work to each other, and
 * the driver's sender of messages.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.queue;

import org.jspecify.annotations.NullMarked;
