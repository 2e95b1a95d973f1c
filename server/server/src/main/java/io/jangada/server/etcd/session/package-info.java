/** The Session service, which opens and closes client sessions, and their metrics. */
@NullMarked
package io.jangada.server.etcd.session;

import org.jspecify.annotations.NullMarked;
