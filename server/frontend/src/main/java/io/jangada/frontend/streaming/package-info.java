/**
 * Sends one protobuf message of any size in pieces, so that it is never in memory as a whole.
 *
 * <p>A service describes the message as a {@link io.jangada.frontend.encoding.MessageLayout}, and
 * sends a {@link io.jangada.frontend.streaming.StreamedMessage} in the place of the protobuf
 * object. Each transport then writes it with a {@link io.jangada.frontend.streaming.PieceWriter}.
 */
@NullMarked
package io.jangada.frontend.streaming;

import org.jspecify.annotations.NullMarked;
