/** Knows what each member's state machine can read. */
@NullMarked
package io.jangada.node.internal.codec;

import org.jspecify.annotations.NullMarked;
