/** The commands that need the server's classes: the demo, {@code raft} and the offline tools. */
@NullMarked
package io.jangada.cli.tool;

import org.jspecify.annotations.NullMarked;
