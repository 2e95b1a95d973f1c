/** The redo log that gives the groups of a host one fsync, and the files of those groups. */
@NullMarked
package io.jangada.node.internal.sharedlog;

import org.jspecify.annotations.NullMarked;
