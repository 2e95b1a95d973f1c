/** The Cluster service, which validates and carries out membership changes. */
@NullMarked
package io.jangada.server.etcd.cluster;

import org.jspecify.annotations.NullMarked;
