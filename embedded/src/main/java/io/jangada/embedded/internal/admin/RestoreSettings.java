package io.jangada.embedded.internal.admin;

import io.jangada.embedded.RestoreOptions;

import org.jspecify.annotations.Nullable;

/** The validated settings of a {@link RestoreOptions}. */
public record RestoreSettings(
        @Nullable String sourceCluster, String token, long skippedIndexes, long skippedTerms) {}
