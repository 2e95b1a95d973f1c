/** The Watch service and the watch thread, which delivers changes to watchers. */
@NullMarked
package io.jangada.server.etcd.watch;

import org.jspecify.annotations.NullMarked;
