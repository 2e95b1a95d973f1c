package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.Host;
import io.jangada.embedded.internal.host.HostApplication;
import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.embedded.internal.host.RecoveryPlan;
import io.jangada.embedded.internal.host.SeedClient;
import io.jangada.embedded.internal.member.MemberBootstrap;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.storage.Opening;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Supplier;

/**
 * Opens a replica, whose identity its host's catalog has already decided.
 *
 * @param openMachine null unless the state machine is durable
 */
record ReplicaBootstrap(
        HostSettings settings,
        ClusterRecord record,
        ReplicaDirectory directory,
        System.Logger log,
        @Nullable Supplier<Position> openMachine)
        implements MemberBootstrap, HostApplication<IOException> {
    @Override
    public Host<IOException> newHost(HostEnvironment environment) {
        return new Host<>(directory, environment, record.name(), settings.tls());
    }

    @Override
    public void open(Host<IOException> host) throws IOException {
        host.open(this);
        // A crash may have kept the id of a forced group from the catalog.
        directory.markLive(record.withClusterId(host.storage().identity().clusterId()));
        host.connect(
                List.of(settings.listen()),
                record.initialCluster(),
                settings.limits().transport(),
                host.environment().sockets());
    }

    @Override
    public ClusterRecord existingRecord() throws IOException {
        return directory.readRecord();
    }

    @Override
    public ClusterRecord newRecord(SeedClient seeds) {
        return record;
    }

    @Override
    public RecoveryPlan planRecovery(ClusterRecord stored) throws IOException {
        return new RecoveryPlan(directory.openMemberDisk(), directory.limits(), openMachine, null);
    }

    @Override
    public void checkStorage(ClusterRecord stored, Opening.Recovered storage) throws IOException {
        if (openMachine == null && storage.journal().recoveredFromCheckpoint()) {
            throw directory.refusal(
                    "it belongs to a DurableStateMachine, but this state machine is none");
        }
        directory.copyEntry(
                storage.journal().disk(),
                stored.withClusterId(storage.identity().clusterId()),
                log);
        directory.syncIfNew();
        storage.warnings().forEach(warning -> log.log(Level.WARNING, warning));
    }
}
