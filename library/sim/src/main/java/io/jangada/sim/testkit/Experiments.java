package io.jangada.sim.testkit;

import io.jangada.node.Image;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Finds the cause of a failure by replaying commands on instances outside the cluster. Members
 * differ from each other in many ways at once. Each experiment differs in one way from the
 * baseline, which calls {@code apply} and {@code applied} for every command.
 */
final class Experiments {
    /** Each experiment assumes that those before it have passed. */
    static final List<Function<Experiments, @Nullable Defect>> IN_ORDER =
            List.of(
                    Experiments::bystander,
                    Experiments::repetition,
                    Experiments::baselineFailure,
                    Experiments::withoutSnapshots,
                    Experiments::withoutResults,
                    Experiments::withMaintenance,
                    Experiments::inOneBatch,
                    Experiments::lateSnapshotRead,
                    Experiments::restoreIntoNewInstance,
                    Experiments::restoreInSmallChunks,
                    Experiments::restoreOverOldState,
                    each -> each.crash(CrashExperiments::afterFlush),
                    each -> each.crash(CrashExperiments::beforeCommit),
                    each -> each.crash(CrashExperiments::inCommit),
                    each -> each.crash(CrashExperiments::inRestore));

    private static final int SHORT_LIST_MAX = 8;
    private static final int MAINTAIN_CALLS_MAX = 8;
    private static final int REPEATED_COMMANDS = 128;
    private static final int THOROUGHLY_REPEATED_COMMANDS = 4096;

    /** Small and odd, so that it splits numbers and lines. */
    private static final int SMALL_CHUNK_BYTES = 3;

    private final Subject subject;
    private final List<CommittedCommand> commands;

    /** The indexes at which the state is compared. */
    private final Set<Long> checkpoints = new TreeSet<>();

    /** The numbers of commands after which a snapshot is restored, in ascending order. */
    private final Set<Integer> cuts = new TreeSet<>();

    private final SoloReplay baseline;

    /** {@code suspects} are the indexes of further snapshots to try, such as a failed member's. */
    Experiments(Subject subject, List<CommittedCommand> commands, List<Long> suspects) {
        this.subject = subject;
        this.commands = commands;
        int size = commands.size();
        for (int count = 0; count <= size; count++) {
            if (size <= SHORT_LIST_MAX || count == 0 || count == size / 2 || count == size) {
                cuts.add(count);
            }
            if (SoloReplay.isCheckpoint(count)) {
                checkpoints.add(indexAfter(count));
            }
        }
        cuts.add(size / 8);
        for (long suspect : suspects) {
            cuts.add(countUpTo(suspect));
        }
        cuts.forEach(count -> checkpoints.add(indexAfter(count)));
        baseline = replay(size, checkpoints::contains);
        // A state machine may have a snapshot only now and then.
        if (baseline.states.values().stream().anyMatch(state -> state.snapshot() == null)) {
            baseline.states.entrySet().stream()
                    .filter(state -> state.getValue().snapshot() != null)
                    .forEach(state -> cuts.add(countUpTo(state.getKey())));
        }
    }

    private int countUpTo(long index) {
        return (int) commands.stream().filter(each -> each.index() <= index).count();
    }

    /** Returns the commands that the baseline began: all, unless it failed. */
    List<CommittedCommand> reached() {
        return commands.stream().filter(each -> each.index() <= baseline.index).toList();
    }

    boolean hasSnapshots() {
        return baseline.states.values().stream().anyMatch(state -> state.snapshot() != null);
    }

    private long indexAfter(int count) {
        return count == 0 ? SoloReplay.START_INDEX : commands.get(count - 1).index();
    }

    private List<CommittedCommand> after(int count) {
        return commands.subList(count, commands.size());
    }

    /** Applies the first {@code count} commands to a new instance, as the baseline does. */
    private SoloReplay replay(int count, LongPredicate recorded) {
        return new SoloReplay(subject)
                .then(replay -> {
                    replay.endBatch(recorded);
                    replay.applyEach(commands.subList(0, count), recorded);
                });
    }

    /** An idle instance must not change while another one applies commands. */
    private @Nullable Defect bystander() {
        SoloReplay idle = replay(0, Experiments::never);
        SoloReplay before = observe(idle);
        replay(commands.size(), Experiments::never);
        SoloReplay after = observe(idle);
        Difference change = Difference.between(before, after);
        if (change == null || before.failure != null) {
            return null;
        }
        // A timestamp in the snapshot changes too, but also while no instance does anything.
        awaitClockTick();
        return Difference.between(after, observe(idle)) != null
                ? null
                : change.toDefect(
                        Problem.SHARED_STATE,
                        subject.name(),
                        "An idle instance was examined before (first) and after (second) another"
                                + " instance applied the commands.");
    }

    private static SoloReplay observe(SoloReplay idle) {
        return new SoloReplay(idle.instance).then(SoloReplay::recordState);
    }

    /** Waits up to a millisecond, so that a state machine that reads the clock sees it move. */
    private static void awaitClockTick() {
        long start = System.currentTimeMillis();
        while (System.currentTimeMillis() == start) {
            Thread.onSpinWait();
        }
    }

    private @Nullable Defect repetition() {
        return repeat(REPEATED_COMMANDS);
    }

    /**
     * Repeats the baseline often enough to expose rare nondeterminism, which any other experiment
     * would mistake for the effect of its own variation.
     */
    @Nullable Defect thoroughRepetition() {
        return repeat(THOROUGHLY_REPEATED_COMMANDS);
    }

    private @Nullable Defect repeat(int commandsInAll) {
        awaitClockTick();
        int cost = commands.size() + (subject.isDurable() ? 128 : 8); // An instance is not free.
        Defect defect = null;
        for (int done = 0; defect == null && done < commandsInAll; done += cost) {
            SoloReplay again = replay(commands.size(), checkpoints::contains);
            defect = nondeterminism(subject, baseline, again);
        }
        return defect;
    }

    /** Compares two replays that made the same calls. */
    static @Nullable Defect nondeterminism(Subject subject, SoloReplay first, SoloReplay second) {
        Difference difference = Difference.between(first, second);
        if (difference == null) {
            return null;
        }
        Fields ours = Fields.ofInstance(first.instance.machine);
        Fields theirs = Fields.ofInstance(second.instance.machine);
        Problem problem = Problem.NOT_DETERMINISTIC;
        if (difference.isOnly(Difference.Kind.RESULT)) {
            problem = Problem.RESULTS_DIFFER;
        } else if (difference.isOnly(Difference.Kind.SNAPSHOT) && ours.showEqualState(theirs)) {
            problem = Problem.SNAPSHOT_BYTES;
        }
        return difference
                .toDefect(problem, subject.name(), "Two new instances applied the same commands.")
                .with(ours.contrast(theirs));
    }

    private @Nullable Defect baselineFailure() {
        return baseline.failure;
    }

    private @Nullable Defect withoutSnapshots() {
        return compare(
                Problem.SNAPSHOT_CHANGES_STATE,
                "The first instance took snapshots between the commands, the second did not.",
                replay(commands.size(), this::isLast));
    }

    private static boolean never(long index) {
        return false;
    }

    private boolean isLast(long index) {
        return index == indexAfter(commands.size());
    }

    /** Every other command still returns a result, which may be all that reveals the state. */
    private @Nullable Defect withoutResults() {
        for (int parity = 0; parity < 2; parity++) {
            SoloReplay replay = replay(0, checkpoints::contains);
            for (int i = 0; i < commands.size(); i++) {
                CommittedCommand command = commands.get(i);
                replay.then(
                                i % 2 == parity
                                        ? each -> each.applyWithoutResult(command)
                                        : each -> each.apply(command))
                        .then(each -> each.endBatch(checkpoints::contains));
            }
            Defect defect =
                    compare(
                            Problem.WITHOUT_RESULT_DIFFERS,
                            "The first instance used apply, the second used applyWithoutResult for"
                                    + " every other command.",
                            replay);
            if (defect != null) {
                return ownException(replay, ".applyWithoutResult", defect);
            }
        }
        return null;
    }

    private @Nullable Defect withMaintenance() {
        SoloReplay replay = replay(0, checkpoints::contains);
        for (CommittedCommand command : commands) {
            replay.then(each -> {
                maintain(each);
                each.apply(command);
                each.endBatch(Experiments::never);
                maintain(each);
                if (checkpoints.contains(command.index())) {
                    each.recordState();
                }
            });
        }
        Defect defect =
                compare(
                        Problem.MAINTAIN_CHANGES_STATE,
                        "Only the second instance had maintain called between the commands.",
                        replay);
        return defect == null ? null : ownException(replay, ".maintain", defect);
    }

    private static void maintain(SoloReplay replay) {
        int calls = 1;
        while (replay.instance.maintain() && calls < MAINTAIN_CALLS_MAX) {
            calls++;
        }
    }

    private @Nullable Defect inOneBatch() {
        return compare(
                subject.isDurable() ? Problem.BATCH_SIZE_MATTERS : Problem.APPLIED_CHANGES_STATE,
                "The first instance had %s called after each command, the second only after the last."
                        .formatted(subject.isDurable() ? "commit" : "applied"),
                new SoloReplay(subject)
                        .then(replay -> {
                            commands.forEach(replay::apply);
                            replay.endBatch(this::isLast);
                        }));
    }

    private @Nullable Defect lateSnapshotRead() {
        for (int cut : cuts) {
            long index = indexAfter(cut);
            Bytes expected = snapshotAfter(cut);
            if (expected == null) {
                continue;
            }
            List<Bytes> late = new ArrayList<>();
            SoloReplay replay =
                    replay(cut, Experiments::never)
                            .then(each -> {
                                Image image = each.instance.capture();
                                each.applyEach(after(cut), Experiments::never);
                                late.add(image == null ? expected : each.instance.read(image));
                            });
            Defect failure = replay.failure;
            if (failure != null || !late.getFirst().equals(expected)) {
                return new Defect(
                        Problem.SNAPSHOT_SHARES_STATE,
                        subject.name(),
                        "A snapshot was read at once (first), and after the later commands"
                                + " (second).\n"
                                + (failure == null
                                        ? Difference.ofSnapshots(index, expected, late.getFirst())
                                        : "Only the second fails: " + failure.evidence),
                        failure == null ? null : failure.getCause());
            }
        }
        return null;
    }

    private @Nullable Bytes snapshotAfter(int cut) {
        SoloReplay.State state = baseline.states.get(indexAfter(cut));
        return state == null ? null : state.snapshot();
    }

    private @Nullable Defect restoreIntoNewInstance() {
        for (int cut : cuts) {
            Defect defect = restore(Problem.SNAPSHOT_OMITS_STATE, 0, cut, Instance.CHUNK_BYTES);
            if (defect != null) {
                return defect;
            }
        }
        return null;
    }

    private @Nullable Defect restoreInSmallChunks() {
        return restore(Problem.RESTORE_NEEDS_WHOLE_CHUNKS, 0, commands.size(), SMALL_CHUNK_BYTES);
    }

    /** As in a cluster, the old state is always an earlier one. */
    private @Nullable Defect restoreOverOldState() {
        for (int cut : cuts) {
            for (int old : cuts) {
                Defect defect =
                        old == 0 || old >= cut
                                ? null
                                : restore(
                                        Problem.RESTORE_KEEPS_STATE,
                                        old,
                                        cut,
                                        Instance.CHUNK_BYTES);
                if (defect != null) {
                    return defect;
                }
            }
        }
        return null;
    }

    private @Nullable Defect crash(Function<CrashExperiments, @Nullable Defect> experiment) {
        return subject.isDurable()
                ? experiment.apply(new CrashExperiments(subject, commands, cuts, baseline))
                : null;
    }

    /**
     * Lets an instance that has applied {@code old} commands restore the snapshot after {@code cut}
     * commands, and apply the rest.
     */
    private @Nullable Defect restore(Problem problem, int old, int cut, int chunkBytes) {
        Bytes snapshot = snapshotAfter(cut);
        if (snapshot == null) {
            return null;
        }
        SoloReplay replay =
                restored(old, cut, snapshot, chunkBytes)
                        .then(each -> each.applyEach(after(cut), checkpoints::contains));
        Difference difference = Difference.between(baseline, replay);
        if (difference == null) {
            return null;
        }
        Fields original = Fields.ofInstance(replay(cut, Experiments::never).instance.machine);
        Fields copy = Fields.ofInstance(restored(old, cut, snapshot, chunkBytes).instance.machine);
        boolean equalStates =
                difference.isOnly(Difference.Kind.SNAPSHOT)
                        && (difference.isReordered() || original.showEqualState(copy));
        String second =
                (old == 0 ? "A new instance" : "An instance at index " + indexAfter(old))
                        + " (second) restored its snapshot of index "
                        + indexAfter(cut)
                        + (chunkBytes == SMALL_CHUNK_BYTES ? " in chunks of 3 bytes." : ".");
        String fields = original.contrast(copy);
        Defect defect =
                difference
                        .toDefect(
                                equalStates ? Problem.SNAPSHOT_BYTES : problem,
                                subject.name(),
                                "One instance (first) applied all commands. " + second)
                        .with(fields.isEmpty() ? "" : "Right after the restore:\n" + fields);
        return problem == Problem.SNAPSHOT_OMITS_STATE
                ? ownException(replay, ".restorer", ownException(replay, ".readSnapshot", defect))
                : defect;
    }

    private SoloReplay restored(int old, int cut, Bytes snapshot, int chunkBytes) {
        SoloReplay replay = old == 0 ? new SoloReplay(subject) : replay(old, Experiments::never);
        long index = indexAfter(cut);
        SoloReplay.State state = Objects.requireNonNull(baseline.states.get(index));
        return replay.then(each -> {
            each.restore(
                    index,
                    state,
                    instance ->
                            instance.restore(index, state.clusterVersion(), snapshot, chunkBytes));
            each.endBatch(checkpoints::contains);
        });
    }

    /** Prefers the exception of the method that an experiment adds to the difference it causes. */
    private static Defect ownException(SoloReplay replay, String method, Defect otherwise) {
        Defect failure = replay.failure;
        return failure != null && failure.culprit.endsWith(method) ? failure : otherwise;
    }

    private @Nullable Defect compare(Problem problem, String setup, SoloReplay varied) {
        Difference difference = Difference.between(baseline, varied);
        return difference == null
                ? null
                : difference
                        .toDefect(problem, subject.name(), setup)
                        .with(
                                varied.failure != null
                                        ? ""
                                        : Fields.ofInstance(baseline.instance.machine)
                                                .contrast(
                                                        Fields.ofInstance(
                                                                varied.instance.machine)));
    }
}
