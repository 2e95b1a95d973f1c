package io.jangada.bench.library;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LibraryReportTest {
    private static final List<LibraryReport.InFlightResult> ROWS =
            List.of(
                    new LibraryReport.InFlightResult(
                            100,
                            new Paired<>(
                                    List.of(
                                            new LoadMeasurement(40_000, 2, 400_000, 50, 500),
                                            new LoadMeasurement(60_000, 2, 480_000, 70, 900)),
                                    List.of(
                                            new LoadMeasurement(20_000, 2, 400_000, 100, 1000),
                                            new LoadMeasurement(20_000, 2, 400_000, 100, 1000)))));

    @Test
    void jsonContainsEveryMeasurement() {
        JsonObject all = JsonParser.parseString(LibraryReport.json(ROWS, 2)).getAsJsonObject();
        JsonObject row = all.getAsJsonArray("rows").get(0).getAsJsonObject();
        JsonObject second = row.getAsJsonArray("jangada").get(1).getAsJsonObject();

        assertThat(all.get("seconds").getAsDouble()).isEqualTo(2);
        assertThat(row.get("inFlight").getAsInt()).isEqualTo(100);
        assertThat(row.getAsJsonArray("jraft")).hasSize(2);
        assertThat(second.get("entriesPerSecond").getAsDouble()).isEqualTo(30_000);
        assertThat(second.get("cpuMicrosPerEntry").getAsDouble()).isEqualTo(8);
    }
}
