/** The HTTP server for the page and its requests. */
@NullMarked
package io.jangada.playground.http;

import org.jspecify.annotations.NullMarked;
