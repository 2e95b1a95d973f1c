/** Tests of the frontend's package {@code streaming} that need the server around it. */
@NullMarked
package io.jangada.server.streaming;

import org.jspecify.annotations.NullMarked;
