package io.jangada.node.internal.handshake;

import io.jangada.node.internal.lineage.Ruling;

import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link Hello} that is not accepted.
 *
 * @param description one of the texts of {@link HandshakeErrors}, or another
 * @param ruling the boot guard's; null if the hello did not get that far
 * @param removed whether the cluster has removed the caller
 * @param hasData false if the refusing member's log is known to be empty
 */
public record HelloRefusal(
        String description, @Nullable Ruling ruling, boolean removed, boolean hasData) {
    /** Whether the refusing member has the data of another cluster. */
    public boolean isFromOtherCluster() {
        return hasData && HandshakeErrors.isOtherCluster(description);
    }

    /** Whether the caller should try again soon. */
    public boolean isTemporary() {
        return ruling instanceof Ruling.Deferred || ruling instanceof Ruling.Readmitted;
    }
}
