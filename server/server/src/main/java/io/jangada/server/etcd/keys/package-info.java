/** Jangada's service that lists and measures one level of keys. */
@NullMarked
package io.jangada.server.etcd.keys;

import org.jspecify.annotations.NullMarked;
