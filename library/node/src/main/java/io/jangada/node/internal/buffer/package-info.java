/** Joins the chunks of a snapshot, and adds and removes the headers in front of it. */
@NullMarked
package io.jangada.node.internal.buffer;

import org.jspecify.annotations.NullMarked;
