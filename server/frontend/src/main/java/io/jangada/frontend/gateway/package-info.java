/**
 * The JSON gateway: the same services over plain HTTP. {@link JsonGateway} finds the method for a
 * path, and {@link JsonCall} is one call, over HTTP or WebSocket. {@link JsonRequestReader} reads
 * its requests with the help of {@link JsonSplitter}.
 */
@NullMarked
package io.jangada.frontend.gateway;

import org.jspecify.annotations.NullMarked;
