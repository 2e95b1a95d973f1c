/** Clusters of Jangada and etcd processes. */
@NullMarked
package io.jangada.bench.cluster;

import org.jspecify.annotations.NullMarked;
