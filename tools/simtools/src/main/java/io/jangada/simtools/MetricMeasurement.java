package io.jangada.simtools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;

/**
 * One measurement of a {@link TestQualityMetric}, as stored in its JSON file in {@code
 * docs/scoreboard}.
 */
record MetricMeasurement(
        String what,
        String command,
        String commit,
        String date,
        double seconds,
        Map<String, Long> counts) {

    /** Creates a measurement that took {@code nanos}, stamped with the current commit and date. */
    static MetricMeasurement of(
            TestQualityMetric metric,
            String command,
            Path root,
            long nanos,
            Map<String, Long> counts)
            throws IOException, InterruptedException {
        return new MetricMeasurement(
                metric.label(),
                command,
                ScoreboardCommand.commit(root),
                LocalDate.now(ZoneOffset.UTC).toString(),
                Math.round(nanos / 1e8) / 10.0,
                counts);
    }

    static Path file(Path root, TestQualityMetric metric) {
        return RowResult.file(root, metric.fileName());
    }

    static MetricMeasurement read(Path file) throws IOException {
        return RowResult.GSON.fromJson(Files.readString(file), MetricMeasurement.class);
    }

    /** Writes the metric's JSON file and updates its line on the scoreboard page. */
    void write(Path root, TestQualityMetric metric) throws IOException {
        Files.createDirectories(root.resolve("docs/scoreboard"));
        Files.writeString(file(root, metric), RowResult.GSON.toJson(this) + "\n");
        Path page = root.resolve(ScoreboardPage.FILE);
        String text =
                new ScoreboardPage(Files.readString(page)).with(metric, metric.summary(counts));
        Files.writeString(page, text);
    }
}
