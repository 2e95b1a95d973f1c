/**
 * Calls from processes that are no members: clients and administrators. The bytes are opaque here.
 */
@NullMarked
package io.jangada.transport.internal.rpc;

import org.jspecify.annotations.NullMarked;
