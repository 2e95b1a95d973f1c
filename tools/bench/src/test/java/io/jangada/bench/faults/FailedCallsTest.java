package io.jangada.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class FailedCallsTest {
    private static final long FAULT_START_MILLIS = 100_000;

    @Test
    void countsEachSecondInWhichAFailedCallBeganOnce() {
        List<String> lines =
                List.of(
                        failed(-3000, -1000), // Before the fault.
                        failed(-1500, 500), // In flight, so in second 0.
                        failed(4000, 4100),
                        failed(4999, 6999),
                        failed(5000, 5001),
                        call(8000, 9900, "ok"),
                        failed(14_999, 16_999),
                        failed(15_000, 17_000)); // After the fault.

        assertThat(FailedCalls.count(lines, FAULT_START_MILLIS))
                .isEqualTo(new FailedCalls(4, 2, 5, 6));
    }

    private static String failed(long beganMillis, long endedMillis) {
        return call(beganMillis, endedMillis, "\"context deadline exceeded\"");
    }

    private static String call(long beganMillis, long endedMillis, String outcome) {
        return (FAULT_START_MILLIS + beganMillis)
                + "\t"
                + (FAULT_START_MILLIS + endedMillis)
                + "\tlarge put\t"
                + outcome;
    }
}
