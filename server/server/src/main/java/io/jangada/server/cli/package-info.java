/** The commands of the server module: {@code server}, {@code demo} and the offline tools. */
@NullMarked
package io.jangada.server.cli;

import org.jspecify.annotations.NullMarked;
