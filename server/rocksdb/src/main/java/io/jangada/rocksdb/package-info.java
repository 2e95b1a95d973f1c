/** RocksDB as the storage engine of the key-value store. */
@NullMarked
package io.jangada.rocksdb;

import org.jspecify.annotations.NullMarked;
