/** Malformed input for each decoder. */
@NullMarked
package io.jangada.server.fuzz;

import org.jspecify.annotations.NullMarked;
