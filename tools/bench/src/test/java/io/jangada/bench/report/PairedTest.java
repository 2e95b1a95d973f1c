package io.jangada.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;

final class PairedTest {
    /** A measurement of two seconds with 10 microseconds of CPU per operation. */
    private static LoadMeasurement operations(long operations) {
        return new LoadMeasurement(operations, 2, 10 * operations, 100, 900);
    }

    @Test
    void computesRatePerSecondAndCpuPerOperation() {
        assertThat(operations(500).rate()).isEqualTo(250);
        assertThat(new LoadMeasurement(500, 2, 4000, 1, 2).cpuMicrosPerOperation()).isEqualTo(8);
    }

    @Test
    void medianOfOddCountIsMiddleValue() {
        assertThat(Statistics.median(9, 1, 5)).isEqualTo(5);
        assertThat(Statistics.median(7)).isEqualTo(7);
    }

    @Test
    void medianOfEvenCountIsMeanOfMiddleTwo() {
        assertThat(Statistics.median(10, 1, 4, 2)).isEqualTo(3);
    }

    @Test
    void medianOfMeasurementsUsesSelectedFigure() {
        List<LoadMeasurement> measured = List.of(operations(600), operations(200), operations(300));

        assertThat(Statistics.median(measured, LoadMeasurement::rate)).isEqualTo(150);
    }

    @Test
    void computesRatioWithinEachPair() {
        Paired<LoadMeasurement> pairs =
                new Paired<>(
                        List.of(operations(400), operations(90)),
                        List.of(operations(200), operations(30)));

        // 2 and 3; the ratio of the medians would be 2.13.
        assertThat(Statistics.median(pairs.ratios(LoadMeasurement::rate))).isEqualTo(2.5);
        assertThat(pairs.ratios(LoadMeasurement::rate)).containsExactly(2, 3);
    }

    @Test
    void sortsRatios() {
        Paired<LoadMeasurement> pairs =
                new Paired<>(
                        List.of(operations(300), operations(100), operations(200)),
                        List.of(operations(100), operations(100), operations(100)));

        assertThat(Statistics.median(pairs.ratios(LoadMeasurement::rate))).isEqualTo(2);
        assertThat(pairs.ratios(LoadMeasurement::rate)).containsExactly(1, 2, 3);
    }

    @Test
    void percentileUsesNearestRank() {
        assertThat(Statistics.percentile(90, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1)).isEqualTo(9);
        assertThat(Statistics.percentile(90, 3, 1, 2)).isEqualTo(3);
        assertThat(Statistics.percentile(100, 3, 1, 2)).isEqualTo(3);
        assertThat(Statistics.percentile(50, 7)).isEqualTo(7);
    }

    @Test
    void rejectsEmptyOrUnequalLists() {
        assertThatThrownBy(() -> new Paired<>(List.of(operations(1)), List.of()))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Paired<>(List.of(), List.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
