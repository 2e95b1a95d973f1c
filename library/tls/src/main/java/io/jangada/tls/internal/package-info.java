/**
 * Reads and verifies certificates, and issues them as a small certificate authority.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.tls.internal;

import org.jspecify.annotations.NullMarked;
