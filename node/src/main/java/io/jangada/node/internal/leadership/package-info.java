/** Decides when this member hands over leadership, and to whom. */
@NullMarked
package io.jangada.node.internal.leadership;

import org.jspecify.annotations.NullMarked;
