package io.jangada.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.StateMachine;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.PendingReads;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.Counter;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.List;

final class IdleApplierTest {
    private static final long FOREVER = Long.MAX_VALUE;

    private final NodeState state = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
    private int wakes;
    private int maintenances;
    private long now;
    private boolean needsMaintenance;

    private static class Bare implements DurableStateMachine<Long> {
        @Override
        public Long apply(long index, Bytes command) {
            return index;
        }

        @Override
        public Position open() {
            return Position.NONE;
        }

        @Override
        public void commit(Position position) {}

        @Override
        public void flush() {}

        @Override
        public long durableIndex() {
            return 0;
        }
    }

    private final class Durable extends Bare {
        @Override
        public boolean maintain() {
            maintenances++;
            return false;
        }

        @Override
        public boolean needsMaintenance() {
            return needsMaintenance;
        }
    }

    private Applier<Long> idleApplier(StateMachine<Long> machine) {
        DriverInbox inbox = new DriverInbox(16, 1000, 150, () -> {}, MemoryShare.UNLIMITED);
        Applier<Long> applier =
                new Applier<>(
                        new MachineAdapter<>(machine, DurableStateMachine.Position.NONE, state),
                        new PendingProposals<>(16, 1000, MemoryShare.UNLIMITED),
                        new PendingReads(16),
                        new ServerId(1),
                        1,
                        inbox,
                        new SnapshotGuard(inbox, () -> {}),
                        state,
                        () -> now,
                        100,
                        () -> wakes++);
        assertThat(applier.doWork()).isFalse();
        return applier;
    }

    @Test
    void pollsOnlyAMachineThatOverridesMaintain() {
        assertThat(idleApplier((index, _) -> index).patience(FOREVER)).isEqualTo(FOREVER);
        assertThat(idleApplier(new Counter()).patience(FOREVER)).isEqualTo(Applier.POLL_NANOS);
    }

    @Test
    void sleepsUntilADurableMachineNeedsMaintenance() {
        Durable machine = new Durable();
        var applier = idleApplier(machine);
        applier.wakeForMaintenance();
        assertThat(wakes).isZero();
        assertThat(applier.patience(FOREVER)).isEqualTo(FOREVER);

        needsMaintenance = true;
        applier.wakeForMaintenance();
        applier.doWork();
        applier.wakeForMaintenance();
        assertThat(wakes).isOne();
        assertThat(applier.patience(FOREVER)).isEqualTo(Applier.POLL_NANOS);
    }

    @Test
    void maintainsAfterABatchAtOnceOnlyIfTheMachineAsks() {
        var applier = idleApplier(new Durable());
        maintenances = 0;

        applyEmptyEntry(applier);
        assertThat(maintenances).isZero();
        assertThat(applier.patience(FOREVER)).isEqualTo(Applier.POLL_NANOS);

        now += Applier.POLL_NANOS;
        assertThat(applier.doWork()).isFalse();
        assertThat(maintenances).isOne();
        assertThat(applier.patience(FOREVER)).isEqualTo(FOREVER);

        needsMaintenance = true;
        applyEmptyEntry(applier);
        assertThat(maintenances).isGreaterThan(1);
    }

    @Test
    void maintainsAMachineOnRequest() {
        var applier = idleApplier(new Durable());
        maintenances = 0;

        applier.wake();
        applier.doWork();
        applier.doWork();

        assertThat(maintenances).isOne();
    }

    private static void applyEmptyEntry(Applier<Long> applier) {
        Payload entry = EntryCodec.emptyEntry(new ServerId(2), 1);
        applier.apply(applier.lastApplied() + 1, List.of(entry), 1);
        while (applier.doWork()) {}
    }

    @Test
    void reservesNoDiskSpaceForTheStateOfADurableMachine() {
        var applier =
                idleApplier(
                        new Bare() {
                            @Override
                            public long snapshotBytes() {
                                return 1 << 30;
                            }
                        });

        applyEmptyEntry(applier);

        assertThat(applier.snapshotBytes()).isEqualTo(state.sessions().snapshotBytes());
    }

    @Test
    void doesNotPollADurableMachineWithoutBackgroundWork() {
        Bare machine = new Bare();
        var applier = idleApplier(machine);

        assertThat(applier.patience(FOREVER)).isEqualTo(FOREVER);
    }
}
