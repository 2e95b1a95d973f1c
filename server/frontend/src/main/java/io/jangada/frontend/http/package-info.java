/**
 * The HTTP server for clients: ports, TLS, HTTP/1.1, HTTP/2 and WebSocket, on Netty's codecs. It
 * knows nothing of gRPC or etcd.
 *
 * <p>Read {@link io.jangada.frontend.http.HttpServer}, and then {@link
 * io.jangada.frontend.http.HttpExchange}, which is all that a handler sees.
 */
@NullMarked
package io.jangada.frontend.http;

import org.jspecify.annotations.NullMarked;
