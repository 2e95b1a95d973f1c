/** Finds the events of each watcher and delivers them. */
@NullMarked
package io.jangada.kv.internal.watch;

import org.jspecify.annotations.NullMarked;
