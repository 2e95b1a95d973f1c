package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.testkit.Storage.Remains;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The {@link Experiments} that kill a durable instance. Each copies the instance's directory at one
 * kind of moment, opens a new instance on the copy, and compares that with the baseline.
 *
 * @param cuts the numbers of commands after which the baseline has recorded its state, ascending
 */
record CrashExperiments(
        Subject subject, List<CommittedCommand> commands, Set<Integer> cuts, SoloReplay baseline) {

    @Nullable Defect afterFlush() {
        return killInEachBatch(
                Problem.STORAGE_OMITS_STATE,
                "after commit and flush",
                (replay, kills) -> {
                    replay.endBatch(index -> false);
                    replay.storage().flush();
                    kills.add(replay.storage().remains());
                });
    }

    @Nullable Defect beforeCommit() {
        return killInEachBatch(
                Problem.POSITION_NOT_ATOMIC,
                "between apply and commit",
                (replay, kills) -> {
                    kills.add(replay.storage().remains());
                    replay.endBatch(index -> false);
                    replay.storage().flush();
                });
    }

    @Nullable Defect inCommit() {
        return killInEachBatch(
                Problem.POSITION_NOT_ATOMIC,
                "at the last write of commit",
                (replay, kills) -> {
                    DirectoryImage before = replay.storage().remains().files();
                    replay.endBatch(index -> false);
                    Remains after = replay.storage().remains();
                    kills.add(
                            new Remains(after.files().withoutLastByte(before), after.positions()));
                });
    }

    /** Applies the commands between two cuts as one batch, which {@code end} commits. */
    private @Nullable Defect killInEachBatch(
            Problem problem, String moment, BiConsumer<SoloReplay, List<Remains>> end) {
        List<Remains> kills = new ArrayList<>();
        SoloReplay replay = new SoloReplay(subject);
        int done = 0;
        for (int cut : cuts) {
            List<CommittedCommand> batch = commands.subList(done, cut);
            replay.then(each -> {
                batch.forEach(each::apply);
                end.accept(each, kills);
            });
            done = cut;
        }
        return replay.failure != null ? replay.failure : restartEach(kills, problem, moment);
    }

    /** Restores the last state over the one after half of the commands. */
    @Nullable Defect inRestore() {
        SoloReplay.State last = baseline.states.lastEntry().getValue();
        Bytes snapshot = last.snapshot();
        if (snapshot == null || commands.isEmpty()) {
            return null;
        }
        List<Remains> kills = new ArrayList<>();
        SoloReplay replay =
                new SoloReplay(subject)
                        .then(each -> {
                            commands.subList(0, commands.size() / 2).forEach(each::apply);
                            each.endBatch(index -> false);
                            Storage storage = each.storage();
                            storage.flush();
                            storage.onRestore();
                            Runnable kill = () -> kills.add(storage.remains());
                            each.restore(
                                    baseline.index,
                                    last,
                                    instance ->
                                            restore(
                                                    instance,
                                                    snapshot,
                                                    last.clusterVersion(),
                                                    kill));
                            kill.run();
                            each.endBatch(index -> false);
                            kill.run();
                        });
        return replay.failure != null
                ? replay.failure
                : restartEach(kills, Problem.RESTORE_NOT_ATOMIC, "in a restore");
    }

    private void restore(Instance instance, Bytes snapshot, int version, Runnable halfway) {
        if (!(instance.machine instanceof StreamingStateMachine<?> streaming)) {
            instance.restore(baseline.index, version, snapshot, Instance.CHUNK_BYTES);
            return;
        }
        instance.restore(
                baseline.index,
                snapshot,
                () -> {
                    try {
                        streaming.readSnapshot(new HalfwayStream(snapshot, halfway));
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
    }

    /** Runs an action before the first read in the second half of a snapshot. */
    private static final class HalfwayStream extends ByteArrayInputStream {
        private @Nullable Runnable action;

        HalfwayStream(Bytes snapshot, Runnable action) {
            super(snapshot.toArray());
            this.action = action;
        }

        private void beforeRead() {
            if (action != null && pos >= count / 2) {
                action.run();
                action = null;
            }
        }

        @Override
        public synchronized int read() {
            beforeRead();
            return super.read();
        }

        @Override
        public synchronized int read(byte[] target, int offset, int length) {
            beforeRead();
            return super.read(target, offset, length);
        }
    }

    private @Nullable Defect restartEach(List<Remains> kills, Problem problem, String moment) {
        for (Remains remains : kills) {
            Defect defect = subject.closingInstances(() -> restart(remains, problem, moment));
            if (defect != null) {
                return defect;
            }
        }
        return null;
    }

    private @Nullable Defect restart(Remains remains, Problem problem, String moment) {
        Storage storage = subject.newStorage(remains);
        Position found;
        try {
            found = storage.open();
        } catch (Defect defect) {
            return defect.with("The process was killed " + moment + ".");
        }
        SoloReplay replay = new SoloReplay(storage.instance);
        replay.index = Math.max(found.index(), SoloReplay.START_INDEX);
        replay.then(each -> {
            SoloReplay.State state = baseline.states.floorEntry(each.index).getValue();
            each.instance.timers.table().restore(state.timers());
            each.instance.raiseClusterVersion(state.clusterVersion());
            each.endBatch(index -> true);
            each.applyEach(
                    commands.stream().filter(next -> next.index() > found.index()).toList(),
                    baseline.states::containsKey);
        });
        Difference difference = Difference.between(baseline, replay);
        return difference == null
                ? null
                : difference.toDefect(
                        problem,
                        subject.name(),
                        "One instance (first) applied all commands. Another (second) was killed %s, and then opened at index %d."
                                .formatted(moment, found.index()));
    }
}
