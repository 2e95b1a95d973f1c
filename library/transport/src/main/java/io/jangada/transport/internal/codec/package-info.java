/** The peer protocol's methods and the encoding of its frames. */
@NullMarked
package io.jangada.transport.internal.codec;

import org.jspecify.annotations.NullMarked;
