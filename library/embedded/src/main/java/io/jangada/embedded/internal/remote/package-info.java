/** The messages of clients and administrators, and the check of a client's certificate. */
@NullMarked
package io.jangada.embedded.internal.remote;

import org.jspecify.annotations.NullMarked;
