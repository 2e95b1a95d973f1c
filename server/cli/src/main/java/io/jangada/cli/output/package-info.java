/**
 * The output formats of {@code --write-out}, and error messages in etcdctl's wording.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.output;

import org.jspecify.annotations.NullMarked;
