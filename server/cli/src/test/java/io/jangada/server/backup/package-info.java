/** Tests of backups that need a whole member or a real etcd. */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
