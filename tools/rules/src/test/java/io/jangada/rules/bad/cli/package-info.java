/** Stands for a command-line package, whose types the API must not mention. */
@NullMarked
package io.jangada.rules.bad.cli;

import org.jspecify.annotations.NullMarked;
