/** The storage on an engine: caches, scans, results that stay on disk and garbage collection. */
@NullMarked
package io.jangada.kv.internal.disk;

import org.jspecify.annotations.NullMarked;
