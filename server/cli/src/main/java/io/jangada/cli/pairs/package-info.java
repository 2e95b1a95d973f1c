/**
 * Reads the keys of a cluster or a backup in key order, for {@code revert} and {@code diff}.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.pairs;

import org.jspecify.annotations.NullMarked;
