/** Tests of the frontend's package {@code gateway} that need the server around it. */
@NullMarked
package io.jangada.server.gateway;

import org.jspecify.annotations.NullMarked;
