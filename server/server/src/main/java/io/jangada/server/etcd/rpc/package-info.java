/**
 * The code that all services share: the checks of a call, request execution and the protobuf
 * mapping.
 */
@NullMarked
package io.jangada.server.etcd.rpc;

import org.jspecify.annotations.NullMarked;
