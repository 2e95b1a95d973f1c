/** Compares the application's codecs between members. */
@NullMarked
package io.jangada.node.internal.codec;

import org.jspecify.annotations.NullMarked;
