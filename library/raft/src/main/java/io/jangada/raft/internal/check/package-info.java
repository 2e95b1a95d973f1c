/** Checks of arguments and invariants, for the core and the modules above it. */
@NullMarked
package io.jangada.raft.internal.check;

import org.jspecify.annotations.NullMarked;
