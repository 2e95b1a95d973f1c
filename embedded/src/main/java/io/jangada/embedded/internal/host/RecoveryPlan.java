package io.jangada.embedded.internal.host;

import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.MachinePosition;
import io.jangada.node.storage.NewCluster;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Recovery;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * How to open a member's storage.
 *
 * @param openMachine null unless the state machine is durable
 * @param forced the cluster of one that the member is to become; null to keep its cluster
 */
public record RecoveryPlan(
        Disk disk,
        Limits limits,
        @Nullable Supplier<? extends MachinePosition> openMachine,
        @Nullable NewCluster forced) {
    /** Recovers the storage of {@code record}'s member. The caller closes the journal. */
    public Opening run(ClusterRecord record) {
        Identity expected = record.expectedIdentity();
        if (forced != null) {
            return openMachine == null
                    ? Recovery.forceNewCluster(disk, expected, forced, limits)
                    : Recovery.forceNewCluster(disk, expected, forced, limits, openMachine);
        }
        return openMachine == null
                ? Recovery.open(disk, expected, record.isOnlyMember(), limits)
                : Recovery.open(disk, expected, record.isOnlyMember(), limits, openMachine);
    }
}
