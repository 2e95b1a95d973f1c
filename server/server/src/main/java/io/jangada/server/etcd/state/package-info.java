/**
 * The replicated state machine, the services' access to it ({@code Replica}), and etcd's errors.
 */
@NullMarked
package io.jangada.server.etcd.state;

import org.jspecify.annotations.NullMarked;
