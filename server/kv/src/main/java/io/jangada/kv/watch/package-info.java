/** {@link Watches} finds the events of each {@link Watcher} and delivers them. */
@NullMarked
package io.jangada.kv.watch;

import org.jspecify.annotations.NullMarked;
