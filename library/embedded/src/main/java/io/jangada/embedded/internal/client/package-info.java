/**
 * Both ends of the client port: the routes and retries of a {@code RaftClient}, and the service
 * that passes its requests to the members of a process.
 */
@NullMarked
package io.jangada.embedded.internal.client;

import org.jspecify.annotations.NullMarked;
