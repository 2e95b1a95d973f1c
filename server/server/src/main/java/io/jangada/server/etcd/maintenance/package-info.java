/** The Maintenance, health and reflection services, and the streaming of backups. */
@NullMarked
package io.jangada.server.etcd.maintenance;

import org.jspecify.annotations.NullMarked;
