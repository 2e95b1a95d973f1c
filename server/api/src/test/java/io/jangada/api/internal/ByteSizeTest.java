package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ByteSizeTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0 B",
        "9, 9 B",
        "10, 10 B",
        "999, 999 B",
        "1000, 1.0 kB",
        "9940, 9.9 kB",
        "9949, 9.9 kB",
        "9960, 10 kB",
        "20480, 20 kB",
        "24576, 25 kB",
        "25400, 25 kB",
        "6400000, 6.4 MB",
        "2147483648, 2.1 GB",
        "8589934592, 8.6 GB"
    })
    void formatsSizesInDecimalUnits(long bytes, String text) {
        assertThat(ByteSize.format(bytes)).isEqualTo(text);
    }
}
