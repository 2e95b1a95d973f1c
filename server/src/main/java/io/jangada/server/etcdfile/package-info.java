/**
 * etcd's snapshot file: a bbolt file with etcd's buckets, followed by its SHA-256. {@link
 * io.jangada.server.etcdfile.EtcdSchema} describes the buckets.
 */
@NullMarked
package io.jangada.server.etcdfile;

import org.jspecify.annotations.NullMarked;
