/**
 * Small calls for keys and values, from Netty's frames of HTTP/2 straight to the services: what
 * Armeria builds for a call costs more than a put. Whatever is not plainly such a call is still
 * Armeria's.
 *
 * <p>Read {@link io.jangada.server.direct.Shortcut} (which calls), {@code Junction} (which way one
 * goes), {@code DirectCall} (one of them, from its request to its answer).
 */
@NullMarked
package io.jangada.server.direct;

import org.jspecify.annotations.NullMarked;
