package io.jangada.client;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.Optional;

/**
 * What is known of a write that was applied exactly once, but whose response was lost and was too
 * large for the cluster to keep. See {@link CallException.OutcomeUnknown#applied}.
 */
public final class AppliedWrite implements Serializable {
    private static final long serialVersionUID = 1;

    private final long revision;
    private final @Nullable Boolean succeeded;

    AppliedWrite(long revision, @Nullable Boolean succeeded) {
        this.revision = revision;
        this.succeeded = succeeded;
    }

    /** Returns the store's revision after the write, as the response's header had it. */
    public long revision() {
        return revision;
    }

    /** Returns whether a transaction ran its success branch; empty for any other write. */
    public Optional<Boolean> succeeded() {
        return Optional.ofNullable(succeeded);
    }

    @Override
    public String toString() {
        String branch =
                succeeded == null ? "" : succeeded ? ", success branch" : ", failure branch";
        return "applied at revision " + revision + branch;
    }
}
