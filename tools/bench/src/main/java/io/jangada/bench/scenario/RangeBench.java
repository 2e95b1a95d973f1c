package io.jangada.bench.scenario;

import static io.jangada.bench.report.Target.Bound.AT_MOST;

import static java.util.Objects.requireNonNull;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.load.RangeLoad;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.report.Figures;
import io.jangada.bench.report.Paired;
import io.jangada.bench.report.Target;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Times each operation of {@link RangeLoad} on one member of each product, at two sizes. */
public record RangeBench(
        List<Work> rows,
        int keys,
        int scale,
        int valueBytes,
        double seconds,
        double warmUpSeconds) {
    private static final int EVENTS = 10_000;
    private static final int DELETED_LOCKS = 20_000;
    private static final Target GROWTH = AT_MOST.ratio(1.5);

    @SuppressWarnings("ImmutableEnumChecker")
    public enum Work {
        LIST("list all in pages of 500", RangeLoad::listInPages, AT_MOST.ratio(0.5)),
        PAGE("one page", RangeLoad::page, null),
        PREFIX("read a prefix of 100 keys", RangeLoad::readPrefix, AT_MOST.ratio(1)),
        COUNT("count all", RangeLoad::count, AT_MOST.ratio(0.25)),
        KEYS_ONLY("all keys without values", RangeLoad::keysOnly, AT_MOST.ratio(0.84)),
        CATCH_UP("a watch catches up on 10,000 events", RangeLoad::catchUp, AT_MOST.ratio(0.43)),
        LOCK("lock and unlock among 20,000 deleted keys", RangeLoad::lock, AT_MOST.ratio(1)),
        SWAP("1,000 watched compare-and-swaps", RangeLoad::updateWatched, AT_MOST.ratio(0.67)),
        OLDER_PAGE("one page from before the swaps", RangeLoad::olderPage, null);

        final String label;
        final Consumer<RangeLoad> operation;
        final @Nullable Target target;

        Work(String label, Consumer<RangeLoad> operation, @Nullable Target target) {
            this.label = label;
            this.operation = operation;
            this.target = target;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public List<Figure> run(Path directory) throws IOException, InterruptedException {
        Figures figures = new Figures();
        try (BenchCluster jangada = BenchCluster.start(ServerProduct.JANGADA, directory, 1, null);
                BenchCluster etcd = BenchCluster.start(ServerProduct.ETCD, directory, 1, null);
                RangeLoad ours = new RangeLoad(jangada, valueBytes);
                RangeLoad theirs = new RangeLoad(etcd, valueBytes)) {
            var small = measure(keys, 2, ours, theirs, figures);
            if (scale > 1) {
                // One pair is enough here, where one list takes etcd minutes.
                var both = Paired.of(measure(keys * scale, 1, ours, theirs, figures), small);
                for (Work work : Stream.of(Work.PAGE, Work.COUNT).filter(rows::contains).toList()) {
                    figures.of("Jangada with " + scale + " times the keys", "itself")
                            .cost(
                                    work.label,
                                    "ms",
                                    both.map(ms -> requireNonNull(ms.get(work))),
                                    GROWTH);
                }
            }
        }
        return figures.list();
    }

    /** Adds the figures for one size, and returns Jangada's times. */
    private Map<Work, Double> measure(
            int count, int pairs, RangeLoad ours, RangeLoad theirs, Figures figures)
            throws IOException, InterruptedException {
        BenchOutput.progress("writing " + count + " keys");
        for (RangeLoad load : List.of(ours, theirs)) {
            load.growTo(count);
            load.writeHistory(EVENTS, DELETED_LOCKS);
        }
        var first = Paired.measure(1, ours, theirs, load -> load.meanMillis(RangeLoad::count, 0));
        figures.of(BenchOutput.format("%,d keys", count))
                .cost("the first count, which builds the index", "ms", first, null);
        Map<Work, Double> times = new EnumMap<>(Work.class);
        for (Work work : rows) {
            ours.meanMillis(work.operation, warmUpSeconds);
            var millis =
                    Paired.measure(
                            pairs, ours, theirs, load -> load.meanMillis(work.operation, seconds));
            Figure figure = figures.cost(work.label, "ms", millis, work.target).list().getLast();
            BenchOutput.progress(
                    BenchOutput.format(
                            "%s: %.2f ms, etcd %.2f ms",
                            work.label, figure.ourMedian(), figure.theirMedian()));
            times.put(work, figure.ourMedian());
        }
        return times;
    }
}
