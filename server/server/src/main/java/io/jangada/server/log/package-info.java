/** The server's log: one line per event, its two formats, its rate limits and its writer thread. */
@NullMarked
package io.jangada.server.log;

import org.jspecify.annotations.NullMarked;
