/**
 * The {@code diff} command, which compares the keys of two revisions or copies.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.diff;

import org.jspecify.annotations.NullMarked;
