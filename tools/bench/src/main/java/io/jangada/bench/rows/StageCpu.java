package io.jangada.bench.rows;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.ThreadUsage;
import io.jangada.bench.cluster.ThreadUsage.Stage;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Adds up the CPU time of a cluster's threads by stage, over several measurements. */
final class StageCpu {
    private final BenchCluster cluster;
    private final Map<Stage, Long> nanos = new EnumMap<>(Stage.class);

    StageCpu(BenchCluster cluster) {
        this.cluster = cluster;
    }

    /** Takes a measurement, which counts if {@code measured} is this cluster. */
    <T> T during(BenchCluster measured, Paired.Measurement<BenchCluster, T> measurement)
            throws IOException, InterruptedException {
        if (!measured.equals(cluster)) {
            return measurement.take(measured);
        }
        Map<String, Long> before =
                threads().collect(Collectors.toMap(ThreadUsage::id, ThreadUsage::cpuNanos));
        T result = measurement.take(measured);
        threads()
                .forEach(thread ->
                        nanos.merge(
                                thread.stage(),
                                thread.cpuNanos() - before.getOrDefault(thread.id(), 0L),
                                Long::sum));
        return result;
    }

    private Stream<ThreadUsage> threads() {
        return IntStream.range(0, cluster.size())
                .boxed()
                .flatMap(member -> ThreadUsage.of(cluster.member(member).pid()).stream());
    }

    Map<Stage, Double> microsPerOperation(List<LoadMeasurement> measured) {
        long operations = measured.stream().mapToLong(LoadMeasurement::operations).sum();
        Map<Stage, Double> micros = new EnumMap<>(Stage.class);
        nanos.forEach((stage, used) -> micros.put(stage, used / 1e3 / operations));
        return micros;
    }
}
