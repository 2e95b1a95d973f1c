/**
 * Encodes a response as protobuf or as JSON straight from the service's own objects.
 *
 * <p>A service lists the parts of a message in a {@link
 * io.jangada.frontend.encoding.MessageLayout}. A {@link
 * io.jangada.frontend.encoding.MessageEncoder} writes them into one buffer or into many.
 */
@NullMarked
package io.jangada.frontend.encoding;

import org.jspecify.annotations.NullMarked;
