/**
 * The implementations of the commands: each validates its arguments, calls the client and prints
 * the result.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.command;

import org.jspecify.annotations.NullMarked;
