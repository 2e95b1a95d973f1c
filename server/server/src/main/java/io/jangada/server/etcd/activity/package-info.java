/** Finds a member's busiest prefixes, clients and watchers, in constant memory and on demand. */
@NullMarked
package io.jangada.server.etcd.activity;

import org.jspecify.annotations.NullMarked;
