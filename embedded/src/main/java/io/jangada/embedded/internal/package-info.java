/** The data directory and the threads of an embedded member. Not part of the API. */
@NullMarked
package io.jangada.embedded.internal;

import org.jspecify.annotations.NullMarked;
