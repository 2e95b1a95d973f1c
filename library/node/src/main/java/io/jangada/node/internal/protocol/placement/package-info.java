/** What a host of many groups tells the protocol about where leaders belong. */
@NullMarked
package io.jangada.node.internal.protocol.placement;

import org.jspecify.annotations.NullMarked;
