package io.jangada.simtools;

import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.HostCase;
import io.jangada.sim.world.Distinct;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.subsystem.Subsystem;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Statistics and coverage of many simulator runs. Keeps four numbers per run, and totals of the
 * rest. A {@link SeedCheckpoint} stores the fields as JSON.
 */
final class SeedStatistics {
    private static final String INJECTED = "injected ";
    private static final String EFFECT = "took effect ";
    private static final String OVERLAP = "overlapped ";
    private static final String PROBE = "probe ";
    private static final String STEP = "step ";

    /** Counters with one of these prefixes are reported in a table of their own. */
    private static final List<String> TABLE_PREFIXES =
            List.of(INJECTED, EFFECT, OVERLAP, PROBE, STEP);

    private static final int RAREST_SHOWN = 8;
    private static final double EFFECTIVE_FRACTION_MIN = 0.9;

    private final List<Long> nanos = new ArrayList<>();
    private final List<Long> events = new ArrayList<>();
    private final List<Long> leaders = new ArrayList<>();
    private final List<Long> acknowledged = new ArrayList<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();
    private final SortedMap<String, Integer> seeds = new TreeMap<>();
    private final Distinct states = new Distinct();

    private long busyNanos;

    private long checks;

    void add(World.Run run, long took) {
        busyNanos += took;
        checks += run.checks();
        run.coverage().counts().forEach(this::addCount);
        states.addAll(run.coverage().states());
        nanos.add(run.nanos());
        events.add(run.events());
        leaders.add(run.leaders());
        acknowledged.add(run.acknowledged());
    }

    /** Adds the cases of a seed's later run. All other figures are those of its first run. */
    void addCases(World.Run run) {
        List<String> cases = new ArrayList<>(DatabaseCase.labels());
        cases.addAll(HostCase.labels());
        Stream.of(Subsystem.values()).map(Subsystem::label).forEach(cases::add);
        for (String counter : cases) {
            long times = run.coverage().of(counter);
            if (times > 0) {
                addCount(counter, times);
            }
        }
    }

    private void addCount(String counter, long times) {
        counts.merge(counter, times, Long::sum);
        seeds.merge(counter, 1, Integer::sum);
    }

    /** Returns the names of the counters with this prefix, without the prefix. */
    private List<String> names(String prefix) {
        return counts.keySet().stream()
                .filter(counter -> counter.startsWith(prefix))
                .map(counter -> counter.substring(prefix.length()))
                .toList();
    }

    /** Those of the coverage counters that no run reached. */
    List<String> unreached(List<String> counters) {
        return counters.stream().filter(counter -> !seeds.containsKey(counter)).toList();
    }

    int runs() {
        return nanos.size();
    }

    long events() {
        return sum(events);
    }

    long checks() {
        return checks;
    }

    private static long sum(List<Long> values) {
        return values.stream().mapToLong(Long::longValue).sum();
    }

    /** Describes the faults that took effect in too few of the seeds that injected them. */
    List<String> ineffectiveFaults() {
        List<String> ineffectiveFaults = new ArrayList<>();
        for (String fault : names(INJECTED)) {
            int injected = seeds.getOrDefault(INJECTED + fault, 0);
            int took = seeds.getOrDefault(EFFECT + fault, 0);
            if (took < EFFECTIVE_FRACTION_MIN * injected) {
                ineffectiveFaults.add(
                        "%s took effect in %d of %d seeds".formatted(fault, took, injected));
            }
        }
        return ineffectiveFaults;
    }

    /** Returns the number of runs whose linearizability check reached no verdict. */
    int undecided() {
        return seeds.getOrDefault(SimWorld.UNDECIDED, 0);
    }

    /** Returns the coverage probes that no run reached. */
    List<String> unreachedProbes() {
        return CoverageProbeNames.ALL.stream()
                .filter(mark -> !seeds.containsKey(PROBE + mark))
                .toList();
    }

    List<String> reportLines() {
        List<String> lines = new ArrayList<>();
        lines.add("%-44s %12s %12s".formatted("per seed", "minimum", "median"));
        lines.add(row("simulated seconds", nanos, 1_000_000_000));
        lines.add(row("events", events, 1));
        lines.add(row("leaders elected", leaders, 1));
        lines.add(row("writes acknowledged", acknowledged, 1));
        double seconds = busyNanos / 1e9;
        double simulated = sum(nanos) / 1e9;
        lines.add("");
        lines.add(
                "%,d events and %,d checks in %.1f s of one core: %,.0f events/s, %,.0f simulated s/s"
                        .formatted(
                                events(),
                                checks(),
                                seconds,
                                events() / seconds,
                                simulated / seconds));
        lines.add("%,.0f seeds per hour and core".formatted(runs() * 3600 / seconds));
        lines.add("");
        addFaultTable(lines);
        lines.addAll(counterLines());
        addTable(lines, "coverage probe", PROBE);
        addTransitionTable(lines);
        return lines;
    }

    /** The table of the counters that have no table of their own. */
    List<String> counterLines() {
        List<String> lines = new ArrayList<>();
        addTable(lines, "event", "");
        return lines;
    }

    /** Returns an estimate of the number of distinct cluster states seen. */
    long states() {
        return states.count();
    }

    private void addFaultTable(List<String> lines) {
        lines.add(
                "%-24s %12s %12s %12s %12s"
                        .formatted("fault", "injected", "took effect", "overlapped", "in seeds"));
        for (String fault : names(INJECTED)) {
            lines.add(
                    "%-24s %,12d %,12d %,12d %,12d"
                            .formatted(
                                    fault,
                                    counts.get(INJECTED + fault),
                                    counts.getOrDefault(EFFECT + fault, 0L),
                                    counts.getOrDefault(OVERLAP + fault, 0L),
                                    seeds.get(INJECTED + fault)));
        }
        lines.add("");
    }

    /**
     * Adds a table of the counters with {@code prefix}; an empty prefix selects those that have no
     * table of their own.
     */
    private void addTable(List<String> lines, String title, String prefix) {
        lines.add("%-50s %12s %12s".formatted(title, "times", "in seeds"));
        for (String name : names(prefix)) {
            if (!prefix.isEmpty() || TABLE_PREFIXES.stream().noneMatch(name::startsWith)) {
                lines.add(counterRow(prefix, name));
            }
        }
        lines.add("");
    }

    private void addTransitionTable(List<String> lines) {
        List<String> all = names(STEP);
        lines.add(
                "%,d kinds of transition (role before, input, role after); the rarest:"
                        .formatted(all.size()));
        all.stream()
                .sorted(Comparator.comparingLong(step -> counts.getOrDefault(STEP + step, 0L)))
                .limit(RAREST_SHOWN)
                .forEach(step -> lines.add(counterRow(STEP, step)));
        lines.add("");
        lines.add(
                "%,d distinct abstract cluster states (ignoring ids and sizes)"
                        .formatted(states()));
    }

    private static String row(String counter, List<Long> values, long unit) {
        long[] sorted = values.stream().mapToLong(value -> value / unit).sorted().toArray();
        long least = sorted.length == 0 ? 0 : sorted[0];
        long median = sorted.length == 0 ? 0 : sorted[sorted.length / 2];
        return "%-44s %,12d %,12d".formatted(counter, least, median);
    }

    private String counterRow(String prefix, String name) {
        String counter = prefix + name;
        return "%-50s %,12d %,12d".formatted(name, counts.get(counter), seeds.get(counter));
    }
}
