/**
 * etcd's snapshot file: a bbolt file with etcd's buckets, followed by its SHA-256. {@link
 * io.jangada.backup.etcdfile.EtcdSchema} describes the buckets.
 */
@NullMarked
package io.jangada.backup.etcdfile;

import org.jspecify.annotations.NullMarked;
