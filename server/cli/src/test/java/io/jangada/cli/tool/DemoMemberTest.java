package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DemoMemberTest {
    @ParameterizedTest
    @CsvSource({"0, 512", "8192, 512", "1536, 448", "1024, 277", "512, 256"})
    void membersShareAMemoryLimit(long limitMib, long budgetMib) {
        assertThat(DemoMember.budgetBytes(limitMib << 20)).isEqualTo(budgetMib << 20);
    }
}
