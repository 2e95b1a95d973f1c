package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/** The validated settings of a {@link RestoreOptions}. */
record RestoreSettings(@Nullable String sourceCluster, String token, long skippedIndexes, long skippedTerms) {}
