/**
 * The storage port of the store: an ordered map of byte strings with atomic writes, which an
 * embedded database implements. Start with {@link io.jangada.kv.engine.StorageEngine}. The module
 * {@code rocksdb} has the implementation on disk, and {@link
 * io.jangada.kv.engine.MemoryEngineDirectory} is the one for tests and the simulator.
 */
@NullMarked
package io.jangada.kv.engine;

import org.jspecify.annotations.NullMarked;
