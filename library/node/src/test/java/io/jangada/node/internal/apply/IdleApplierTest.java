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
import io.jangada.node.support.Counter;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

final class IdleApplierTest {
    private static final long FOREVER = Long.MAX_VALUE;

    private final NodeState state = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
    private int wakes;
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
        public boolean needsMaintenance() {
            return needsMaintenance;
        }
    }

    private Applier<Long> idleApplier(StateMachine<Long> machine) {
        DriverInbox inbox = new DriverInbox(16, 1000, 150, () -> {}, MemoryShare.UNLIMITED);
        Applier<Long> applier =
                new Applier<>(
                        machine,
                        new PendingProposals<>(16, 1000, MemoryShare.UNLIMITED),
                        new PendingReads(16),
                        new ServerId(1),
                        1,
                        inbox,
                        new SnapshotGuard(inbox, () -> {}),
                        state,
                        () -> 0,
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
        var applier = idleApplier(new DurableMachineAdapter<>(machine, machine.open(), state));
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
    void doesNotPollADurableMachineWithoutBackgroundWork() {
        Bare machine = new Bare();
        var applier = idleApplier(new DurableMachineAdapter<>(machine, machine.open(), state));

        assertThat(applier.patience(FOREVER)).isEqualTo(FOREVER);
    }
}
