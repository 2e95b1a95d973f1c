/**
 * The {@code revert} command, which puts the keys under a prefix back as they were.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.revert;

import org.jspecify.annotations.NullMarked;
