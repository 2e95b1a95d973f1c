/**
 * The etcdctl-compatible command line. {@code CommandRunner} parses a command and dispatches it.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli;

import org.jspecify.annotations.NullMarked;
