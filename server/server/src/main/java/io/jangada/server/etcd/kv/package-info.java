/** The KV service, with range streams and large responses. */
@NullMarked
package io.jangada.server.etcd.kv;

import org.jspecify.annotations.NullMarked;
