/**
 * What only cluster version 1 needs, whose store is on the heap. Only the classes that choose the
 * store may use it: {@code MemberHeap} for the process, {@code StoreDirectory} for the conversion,
 * and {@code StoreSelector} for requests.
 */
@NullMarked
package io.jangada.server.legacy;

import org.jspecify.annotations.NullMarked;
