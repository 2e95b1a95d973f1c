/**
 * Tracks how far this member's state machine and the followers have got, and decides when a leader
 * is stuck. Promotion and leadership transfers depend on that.
 */
@NullMarked
package io.jangada.node.internal.progress;

import org.jspecify.annotations.NullMarked;
