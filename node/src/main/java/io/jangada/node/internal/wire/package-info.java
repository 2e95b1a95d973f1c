/** Converts between typed messages and the bytes that members exchange. */
@NullMarked
package io.jangada.node.internal.wire;

import org.jspecify.annotations.NullMarked;
