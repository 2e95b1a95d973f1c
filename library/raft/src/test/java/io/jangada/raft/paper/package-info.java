/** One test for each sentence of the protocol. */
@NullMarked
package io.jangada.raft.paper;

import org.jspecify.annotations.NullMarked;
