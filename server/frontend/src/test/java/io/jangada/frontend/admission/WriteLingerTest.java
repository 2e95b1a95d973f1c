package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteLingerTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "loops on time, 1900, 1900, 0",
        "one late sample, 100, 80000, 0",
        "the lag has ended, 80000, 100, 0",
        "lasting lag, 4000, 3000, 6000",
        "a long lag, 80000, 80000, 10000"
    })
    void followsLastingLag(String what, long firstMicros, long secondMicros, long lingerMicros) {
        var admission = new AdmissionController(() -> false);

        boolean _ = admission.updateLimit(1000 * firstMicros);
        boolean _ = admission.updateLimit(1000 * secondMicros);

        assertThat(admission.lingerNanos()).isEqualTo(1000 * lingerMicros);
    }
}
