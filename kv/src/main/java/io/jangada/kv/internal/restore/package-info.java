/** What both storages share to open a store or to restore it from a snapshot. */
@NullMarked
package io.jangada.kv.internal.restore;

import org.jspecify.annotations.NullMarked;
