/**
 * The pure rules of the handshake: which data directories take part, and when an empty one may
 * found a cluster. {@code BootGuard} and the model checker apply them to each hello, and the
 * resulting {@code Admission} is a fact of every step of the protocol.
 */
@NullMarked
package io.jangada.node.internal.protocol.admission;

import org.jspecify.annotations.NullMarked;
