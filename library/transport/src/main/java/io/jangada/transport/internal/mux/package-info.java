/**
 * Multiplexes the calls of many groups on a few links between hosts. The Raft thread owns all state
 * unless a class says otherwise.
 */
@NullMarked
package io.jangada.transport.internal.mux;

import org.jspecify.annotations.NullMarked;
