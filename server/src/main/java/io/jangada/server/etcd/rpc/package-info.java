/**
 * The code that all services share: the interceptors, request execution and the protobuf mapping.
 */
@NullMarked
package io.jangada.server.etcd.rpc;

import org.jspecify.annotations.NullMarked;
