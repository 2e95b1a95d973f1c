/** Connects the module {@code kubernetes} to the API server, the peers and the running member. */
@NullMarked
package io.jangada.server.kubernetes;

import org.jspecify.annotations.NullMarked;
