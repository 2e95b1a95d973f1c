/**
 * Runs many groups in one process: their limits, their storage and their life cycle.
 *
 * <p>Internal to Jangada, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.embedded.internal.group;

import org.jspecify.annotations.NullMarked;
