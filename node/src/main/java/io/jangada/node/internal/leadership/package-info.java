/** Measures whether this member is fit to lead. */
@NullMarked
package io.jangada.node.internal.leadership;

import org.jspecify.annotations.NullMarked;
