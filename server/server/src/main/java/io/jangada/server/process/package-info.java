/** The command {@code server}: a member as a process, with its output and its signals. */
@NullMarked
package io.jangada.server.process;

import org.jspecify.annotations.NullMarked;
