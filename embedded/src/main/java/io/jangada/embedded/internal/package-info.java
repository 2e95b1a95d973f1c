/**
 * What {@code RaftNode} does not share with the server: the formats of its directory and of its
 * transfer requests, and its callback threads. Both use the subpackages. Not part of the API.
 */
@NullMarked
package io.jangada.embedded.internal;

import org.jspecify.annotations.NullMarked;
