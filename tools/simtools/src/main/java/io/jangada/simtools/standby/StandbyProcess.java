package io.jangada.simtools.standby;

import io.jangada.database.DurableDatabase;
import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** One process of a member of the standby, which the oracle checks after each command. */
final class StandbyProcess extends StandbyMember {

    private final StandbyLoad load;
    private long checkedRevision;

    /** The store at the last check, if authentication was on. */
    private @Nullable Store restrictedStore;

    StandbyProcess(StandbyLoad load, DurableDatabase database) {
        super(database);
        this.load = load;
    }

    /** The hosts' clocks differ by days. */
    private static Instant wallClock(HostProcess<?> process) {
        return Instant.ofEpochSecond(1_000_000, process.clockNanos());
    }

    /** A promoted cluster watches its old source for a day, by its leader's clock. */
    boolean isDayAfterPromotion() {
        return wallClock(process()).toEpochMilli() - machine.state().promotion().timeMillis()
                >= Duration.ofDays(1).toMillis();
    }

    /** The deletion of a piece may be in a commit that the store still holds back. */
    MirrorRecords records() {
        machine.store().writeCommits();
        return Objects.requireNonNull(database.mirror());
    }

    @Override
    public void onStarted(HostProcess<Result> process) {
        load.processes.put(process.id(), this);
        startAgents(process, load, () -> wallClock(process), load.choice, load.pieceBytes);
    }

    @Override
    public void onCrashed() {
        load.processes.values().remove(this);
    }

    @Override
    public Result apply(long index, Bytes command) {
        StandbyOracle oracle = load.oracle();
        StandbyState before = machine.state();
        long revisionBefore = machine.store().revision();
        ResumedWatch watch =
                before.isStandby()
                                && StandbyCodec.matches(command)
                                && StandbyCodec.decode(command).command()
                                        instanceof StandbyCommand.TakeOver
                        ? new ResumedWatch(machine::store, revisionBefore + 1)
                        : null;
        Result result = applyWithBackup(load.cluster()::report, index, command);
        boolean isCancelled = watch != null && watch.end().isCompacted();
        StandbyState after = machine.state();
        if (before.phase() == Phase.PROMOTED) {
            oracle.require(
                    !StandbyCodec.matches(command)
                            || (after.phase() == Phase.PROMOTED
                                    && !after.isReadOnly()
                                    && machine.store().revision() == revisionBefore),
                    "SB6",
                    "a command of the standby has changed a promoted store at index",
                    index);
        } else if (after.phase() == Phase.PROMOTED) {
            oracle.checkPromotion(machine);
            oracle.require(
                    !isCancelled,
                    "SB5",
                    "a watcher that had seen everything is cancelled by the promotion at index",
                    index);
        } else {
            if (before.transfer().pieces() > 0
                    && after.transfer().pieces() == 0
                    && machine.store().revision() > revisionBefore) {
                boolean isCopy = before.transfer().isCopy();
                load.countOnce(
                        index,
                        isCopy
                                ? (before.hasCopy() ? "second copy" : "first copy")
                                : "staged revision");
                checkedRevision = isCopy ? 0 : checkedRevision;
            }
            check();
        }
        return result;
    }

    private void check() {
        load.oracle().checkState(machine);
        if (machine.store().equals(restrictedStore) && !machine.auth().enabled()) {
            load.oracle().checkOpened(machine);
        }
        restrictedStore = machine.auth().enabled() ? machine.store() : null;
        if (machine.state().hasCopy() && machine.store().revision() != checkedRevision) {
            load.oracle().checkHistory(machine.store(), checkedRevision);
            checkedRevision = machine.store().revision();
        }
    }

    @Override
    public void onRestoreEnded() {
        checkedRevision = 0;
        super.onRestoreEnded();
    }

    /** Members start before the source, which needs the running cluster's clock. */
    @Override
    public long leaderTerm() {
        return load.isStarted() ? super.leaderTerm() : 0;
    }

    @Override
    public long clusterId() {
        return 3;
    }

    @Override
    public String clientUrls() {
        return "standby:2379";
    }
}
