/**
 * The JSON gateway: the same services over plain HTTP. {@link JsonGateway} finds the method for a
 * path, and {@link JsonCall} is one call. {@link JsonRequestReader} reads its requests with the
 * help of {@link JsonSplitter}, {@link JsonResponseWriter} writes its responses to a {@link
 * JsonResponseSink}, and {@link JsonErrors} formats errors. {@link WebSocketGateway} serves the
 * same calls over WebSocket.
 */
@NullMarked
package io.jangada.frontend.gateway;

import org.jspecify.annotations.NullMarked;
