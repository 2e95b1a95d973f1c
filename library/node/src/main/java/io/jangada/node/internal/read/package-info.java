/** Obtains read indexes for this member's reads. */
@NullMarked
package io.jangada.node.internal.read;

import org.jspecify.annotations.NullMarked;
