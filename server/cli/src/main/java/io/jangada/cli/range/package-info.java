/**
 * Reads key ranges of any size in bounded memory.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.range;

import org.jspecify.annotations.NullMarked;
