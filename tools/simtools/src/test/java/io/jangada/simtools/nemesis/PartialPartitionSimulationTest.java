package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Cases.SeededPart;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Partial partitions, in which some links are down but some member still reaches a majority. */
@Tag("long")
final class PartialPartitionSimulationTest {
    private static final long FAULT_NANOS = 60 * SECOND;

    /** The time that the cluster gets to adapt to the partition. */
    private static final long SETTLING_NANOS = 10 * ELECTION_TIMEOUT;

    private static final int NEW_TERMS_MAX = 3;
    private static final String CASES = "clusters connected in part";
    private static final String NEW_TERMS = "terms after settling, at most";
    private static final String CHANGES = "changes of leader after settling";
    private static final String WRITES = "writes acknowledged after settling";

    /** The links that remain. */
    private enum Topology {
        /** Two pairs that cannot reach each other, and one member that reaches both. */
        BRIDGE,
        /** Each of five members reaches only its two neighbours. */
        RING,
        /** Five members in a line, each of which reaches only its neighbours. */
        CHAIN,
        /** Two of three links intermittently drop everything in one direction. */
        FLAPS;

        int members() {
            return this == FLAPS ? 3 : 5;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        private boolean isConnected(int one, int other) {
            int apart = Math.abs(one - other);
            return switch (this) {
                case BRIDGE -> one == 3 || other == 3 || (one < 3) == (other < 3);
                case RING -> apart == 1 || apart == 4;
                case CHAIN -> apart == 1;
                case FLAPS -> true;
            };
        }
    }

    @Test
    void keepsStableLeader() {
        check(1);
    }

    @Test
    @Tag("slow")
    void keepsStableLeaderWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally = Cases.run(seeds, scenarios());
        assertThat(tally.of(CASES)).isEqualTo(4L * seeds);
    }

    private static List<SeededPart> scenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (Topology topology : Topology.values()) {
            scenarios.add((seed, tally) -> run(topology, seed, tally));
        }
        return scenarios;
    }

    private static void run(Topology topology, long seed, Tally tally) {
        KeyedRandom choice = KeyedRandom.of(seed, "partial " + topology.label(), 0);
        long at = SETTLED + choice.between(0, SECOND);
        long end = at + FAULT_NANOS;
        List<Fault> cuts = topology == Topology.FLAPS ? flaps(choice, at, end) : cut(topology, at);
        FaultScenarioRun result =
                FaultScenarioRun.of(seed, FaultScenarioRun.setup(topology.members(), end), cuts);
        tally.count(CASES);
        if (!result.checkSafety(tally, topology.label())) {
            return;
        }
        long settled = at + SETTLING_NANOS;
        LeaderTimeline leaders = result.leaders();
        long newTerms = leaders.termAt(end - 1) - leaders.termAt(settled);
        long changes =
                leaders.all().stream()
                        .filter(tenure -> tenure.from() > settled && tenure.from() < end)
                        .count();
        long written = result.writes(settled, end);
        tally.count(CHANGES, changes);
        tally.recordMax(NEW_TERMS, newTerms);
        tally.count(WRITES, written);
        tally.recordMax(topology.label() + ": terms after settling, at most", newTerms);
        if (newTerms > NEW_TERMS_MAX || leaders.at(end - 1) == null || written == 0) {
            tally.recordViolation(
                    "%s, seed %d: %d new terms and %d leader changes after settling, final leader %s, %d writes"
                            .formatted(
                                    topology.label(),
                                    seed,
                                    newTerms,
                                    changes,
                                    leaders.at(end - 1),
                                    written));
        }
    }

    private static List<Fault> cut(Topology topology, long at) {
        List<Fault.Link> links = new ArrayList<>();
        for (int from = 1; from <= topology.members(); from++) {
            for (int to = 1; to <= topology.members(); to++) {
                if (from != to && !topology.isConnected(from, to)) {
                    links.add(new Fault.Link(from, to));
                }
            }
        }
        return List.of(new Fault.Cut(at, FAULT_NANOS, links, topology.label()));
    }

    /** Models a half-failed switch: two links each drop one direction for random periods. */
    private static List<Fault> flaps(KeyedRandom choice, long at, long end) {
        List<Fault.Link> links =
                new ArrayList<>(
                        List.of(new Fault.Link(1, 2), new Fault.Link(2, 3), new Fault.Link(3, 1)));
        links.remove(choice.below(links.size()));
        List<Fault> flaps = new ArrayList<>();
        for (Fault.Link link : links) {
            Fault.Link way = choice.happens(0.5) ? link : new Fault.Link(link.to(), link.from());
            long longest = choice.spread(ELECTION_TIMEOUT / 10, 5 * ELECTION_TIMEOUT);
            for (long moment = at; moment < end; ) {
                long down = Math.min(end - moment, choice.between(longest / 4, longest));
                flaps.add(new Fault.Cut(moment, down, List.of(way), "flap"));
                moment += down + choice.between(longest / 4, longest);
            }
        }
        flaps.sort((one, other) -> Long.compare(one.at(), other.at()));
        return flaps;
    }
}
