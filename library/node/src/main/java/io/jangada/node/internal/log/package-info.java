/**
 * Log lines for Raft events, written from a thread of their own so that a slow logger cannot stall
 * the member, and the rate limit that all modules put on their lines.
 *
 * <p>Internal to Jangada: outside the compatibility promise.
 */
@NullMarked
package io.jangada.node.internal.log;

import org.jspecify.annotations.NullMarked;
