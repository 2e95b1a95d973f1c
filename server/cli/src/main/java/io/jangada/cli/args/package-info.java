/**
 * The command tree with its help texts, and the parsing of flags in etcdctl's syntax.
 *
 * <p>Internal to Jangada: not exported, and outside the compatibility promise.
 */
@NullMarked
package io.jangada.cli.args;

import org.jspecify.annotations.NullMarked;
