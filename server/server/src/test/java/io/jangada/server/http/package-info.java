/** Tests of the frontend's package {@code http} that need the server around it. */
@NullMarked
package io.jangada.server.http;

import org.jspecify.annotations.NullMarked;
