/**
 * The command line's byte strings, which hold one char per byte, and the streams that carry them.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.text;

import org.jspecify.annotations.NullMarked;
