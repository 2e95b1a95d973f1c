/** A Raft member for applications: storage, network and TLS behind one builder. */
@NullMarked
package io.jangada.embedded;

import org.jspecify.annotations.NullMarked;
