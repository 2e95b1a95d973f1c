/** Executes commands and reads, whichever storage holds the versions. */
@NullMarked
package io.jangada.kv.internal.command;

import org.jspecify.annotations.NullMarked;
