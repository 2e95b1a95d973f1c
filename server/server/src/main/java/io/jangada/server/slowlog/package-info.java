/** Logs the requests that take too long, with where their time went. */
@NullMarked
package io.jangada.server.slowlog;

import org.jspecify.annotations.NullMarked;
