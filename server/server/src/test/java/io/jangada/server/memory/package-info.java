/** Tests of the frontend's package {@code memory} that need the server around it. */
@NullMarked
package io.jangada.server.memory;

import org.jspecify.annotations.NullMarked;
