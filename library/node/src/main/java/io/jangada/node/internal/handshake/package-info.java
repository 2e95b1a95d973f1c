/** The handshake between members, without I/O. Start with {@link Handshake}. */
@NullMarked
package io.jangada.node.internal.handshake;

import org.jspecify.annotations.NullMarked;
