/** The calls that operate a standby. */
@NullMarked
package io.jangada.server.etcd.standby;

import org.jspecify.annotations.NullMarked;
