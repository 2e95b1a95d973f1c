/** Tracks how far this member's state machine and the followers have got. */
@NullMarked
package io.jangada.node.internal.progress;

import org.jspecify.annotations.NullMarked;
