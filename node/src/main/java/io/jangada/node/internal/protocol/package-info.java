/** The whole protocol as one pure state machine. */
@NullMarked
package io.jangada.node.internal.protocol;

import org.jspecify.annotations.NullMarked;
