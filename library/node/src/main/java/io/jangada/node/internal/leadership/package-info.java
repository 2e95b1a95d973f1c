/** Asks the protocol whether this member is fit to lead, and completes transfers. */
@NullMarked
package io.jangada.node.internal.leadership;

import org.jspecify.annotations.NullMarked;
