/**
 * Endpoint parsing, TLS settings and internal calls, shared by the client and its command line.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.client.internal;

import org.jspecify.annotations.NullMarked;
