package io.jangada.bench;

import io.jangada.bench.cluster.BenchCluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The samples of a soak: what the member 0 of a cluster uses, and the size of a directory. */
final class ResourceSeries {
    /** Steady growth from zero makes the last third 1.5 times as high as the middle one. */
    private static final double GROWTH_MAX = 1.15;

    private final Map<String, List<Long>> series = new TreeMap<>();

    void add(String name, long value) {
        series.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }

    void sample(String name, BenchCluster cluster) throws IOException {
        Path process = Path.of("/proc/" + cluster.member(0).pid());
        add(name + " MiB resident", cluster.usage.statusCounter(0, "VmRSS") >> 10);
        add(name + " threads", cluster.usage.statusCounter(0, "Threads"));
        add(name + " descriptors", children(process.resolve("fd").toFile()).count());
        add(name + " MiB on disk", cluster.usage.diskBytes(0) >> 20);
    }

    void sampleDisk(String name, Path directory) {
        add(name + " MiB on disk", bytes(directory.toFile()) >> 20);
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytes(File file) {
        return file.length() + children(file).mapToLong(ResourceSeries::bytes).sum();
    }

    private static Stream<File> children(File directory) {
        File[] files = directory.listFiles();
        return files == null ? Stream.empty() : Stream.of(files);
    }

    String latest() {
        return series.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue().getLast())
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the series whose highest sample in the last third is well above that of the middle
     * third. The first third is the warm-up, and maxima ignore where a sawtooth happens to end.
     */
    Map<String, List<Long>> growing() {
        Map<String, List<Long>> growing = new TreeMap<>(series);
        growing.values()
                .removeIf(samples -> maxOfThird(samples, 2) <= GROWTH_MAX * maxOfThird(samples, 1));
        return growing;
    }

    private static long maxOfThird(List<Long> samples, int third) {
        return Collections.max(
                samples.subList(samples.size() * third / 3, samples.size() * (third + 1) / 3));
    }
}
