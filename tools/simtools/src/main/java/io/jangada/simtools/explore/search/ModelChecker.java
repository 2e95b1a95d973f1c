package io.jangada.simtools.explore.search;

import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.invariant.CommitRuleInvariant;
import io.jangada.simtools.explore.invariant.StateInvariant;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.model.ServerState;
import io.jangada.simtools.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Explores every state that is reachable within the bounds. The search is breadth-first, so the
 * path to the first violation is a shortest one. It is deterministic, and an instance runs only
 * once.
 */
public final class ModelChecker {
    /** Recovery is checked from every terminal state, and from one in this many of the others. */
    private static final int RECOVERY_SAMPLE_ONE_IN = 4096;

    /** Number of states between two calls of the {@link ProgressListener}. */
    private static final int PROGRESS_INTERVAL_STATES = 4096;

    /** Receives progress reports and can stop the search. */
    @FunctionalInterface
    public interface ProgressListener {
        /** Returns whether to continue. */
        boolean shouldContinue(long states, long transitions, long queued, int depth);
    }

    private final ModelBounds bounds;
    private final ServerTransitions servers;
    private final MoveGenerator moves;
    private final SymmetryReduction symmetry;
    private final RecoveryCheck recoveryCheck;
    private final FingerprintSet seen = new FingerprintSet();
    private final SearchFrontier frontier = new SearchFrontier();
    private final ParentLinks parents = new ParentLinks();
    private final Map<MoveKind, Long> moveCounts = new EnumMap<>(MoveKind.class);
    private final List<String> missedGoals;
    private final ServerState[] scratch;
    private long transitions;
    private long recoveryChecks;
    private long parent;
    private boolean moved;
    private int lastOrdinal;
    private @Nullable Violation violation;
    private Consumer<ClusterModelState> observer = world -> {};

    public ModelChecker(ModelBounds bounds, Reductions requested) {
        this.bounds = bounds;
        missedGoals = new ArrayList<>(bounds.feature().goals());
        for (MoveKind kind : MoveKind.values()) {
            moveCounts.put(kind, 0L);
        }
        servers = new ServerTransitions(bounds, requested);
        moves = new MoveGenerator(servers);
        symmetry = new SymmetryReduction(servers);
        recoveryCheck = new RecoveryCheck(servers);
        scratch = new ServerState[bounds.servers() + 1];
    }

    public ModelCheckResult run(ProgressListener listener) {
        PackedState initial = moves.initial();
        symmetry.normalize(initial);
        parents.add(0, 0);
        seen.add(initial);
        frontier.add(initial, new Move(), new int[bounds.servers() + 1]);
        observer.accept(world(initial));
        violation = StateInvariant.checkAll(world(initial));
        PackedState state = new PackedState(bounds.servers());
        Move incoming = new Move();
        int depth = 0;
        long levelEnd = 1;
        boolean stopped = false;
        for (parent = 0; frontier.count() > 0 && violation == null && !stopped; parent++) {
            if (parent == levelEnd) {
                depth++;
                levelEnd = seen.count();
            }
            frontier.take(state, incoming);
            moved = false;
            moves.forEachMove(state, incoming, this::visit);
            if (violation == null && hasQuietServer(state)) {
                violation = recoveryCheck.checkQuietServers(state);
                lastOrdinal = 0;
            }
            if (violation == null && (!moved || isSampled(state))) {
                checkRecovery(state);
            }
            stopped =
                    parent % PROGRESS_INTERVAL_STATES == 0
                            && !listener.shouldContinue(
                                    seen.count(), transitions, frontier.count(), depth);
        }
        if (violation == null && !stopped) {
            parent = 1;
            checkRecovery(initial);
        }
        return outcome(depth);
    }

    private boolean visit(Move move, InternedTransition effect, PackedState next) {
        moved = true;
        transitions++;
        moveCounts.merge(move.kind, 1L, Long::sum);
        missedGoals.removeAll(effect.probes());
        violation = effect.violation();
        ServerTransition turn = effect.forHistory();
        if (violation == null && turn != null && turn.advancesCommit()) {
            String description = CommitRuleInvariant.check(turn, world(next));
            violation = description == null ? null : new Violation("I8", description);
        }
        if (violation == null) {
            int[] names = symmetry.normalize(next);
            if (seen.add(next)) {
                ClusterModelState world = world(next);
                observer.accept(world);
                violation = StateInvariant.checkAll(world);
                if (violation == null) {
                    parents.add(parent, move.ordinal);
                    frontier.add(next, move, names);
                }
            }
        }
        lastOrdinal = move.ordinal;
        return violation == null;
    }

    private void checkRecovery(PackedState state) {
        violation = recoveryCheck.check(state);
        recoveryChecks++;
        lastOrdinal = 0;
    }

    private boolean hasQuietServer(PackedState state) {
        for (int server = 1; server <= bounds.servers(); server++) {
            if (servers.in(state, server).isQuiet()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSampled(PackedState state) {
        return (FingerprintSet.first(state) >>> 1) % RECOVERY_SAMPLE_ONE_IN == 0;
    }

    private ClusterModelState world(PackedState state) {
        for (int server = 1; server <= bounds.servers(); server++) {
            scratch[server] = servers.in(state, server);
        }
        return new ClusterModelState(scratch, servers.histories.value(state.history()));
    }

    private ModelCheckResult outcome(int depth) {
        Violation found = violation;
        Supplier<List<String>> counterexample = List::of;
        int length = 0;
        if (found != null) {
            int[] path = parents.path(Math.max(0, parent - 1));
            List<RecoveryCheck.Event> events =
                    lastOrdinal == 0 ? recoveryCheck.events() : List.of();
            length = path.length + (lastOrdinal == 0 ? 0 : 1);
            CounterexampleBuilder builder = new CounterexampleBuilder(servers);
            builder.replay(path, lastOrdinal, events);
            counterexample = () -> builder.format(found);
        }
        return new ModelCheckResult(
                seen.count(),
                transitions,
                moveCounts,
                depth,
                recoveryChecks,
                found == null && frontier.count() == 0,
                found == null ? null : found.invariant(),
                found == null ? "" : found.sentence(),
                length,
                counterexample,
                missedGoals);
    }

    /** Describes the sizes of the intern tables and how often a core was stepped. */
    public String describeTables() {
        return "%d single-server states, %d messages, %d histories, %d core steps"
                .formatted(
                        servers.states.count(),
                        servers.messages.count(),
                        servers.histories.count(),
                        servers.stepCount());
    }

    /** For tests: passes every state to {@code all}. A state is valid only during the call. */
    void observeStates(Consumer<ClusterModelState> all) {
        observer = all;
    }

    /** For tests, which examine every pair of a server state and a message. */
    ServerTransitions servers() {
        return servers;
    }
}
