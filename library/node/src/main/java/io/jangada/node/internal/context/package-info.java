/** What the parts of the driver see of their member. */
@NullMarked
package io.jangada.node.internal.context;

import org.jspecify.annotations.NullMarked;
