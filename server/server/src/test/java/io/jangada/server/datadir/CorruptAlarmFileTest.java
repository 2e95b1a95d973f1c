package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

final class CorruptAlarmFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"member/alarm", "member/alarm.copy"})
    void survivesAnyDamageToOneCopy(String name, @TempDir Path data) throws IOException {
        CorruptAlarmFile alarm = new CorruptAlarmFile(data);
        alarm.write(4711);
        Path file = data.resolve(name);
        byte[] intact = Files.readAllBytes(file);
        for (int offset = 0; offset < intact.length; offset++) {
            byte[] flipped = intact.clone();
            flipped[offset] ^= 1;
            Files.write(file, flipped);
            assertThat(alarm.read()).isEqualTo(4711);
            Files.write(file, Arrays.copyOf(intact, offset));
            assertThat(alarm.read()).isEqualTo(4711);
        }
        Files.delete(file);
        assertThat(alarm.read()).isEqualTo(4711);

        alarm.write(0);
        assertThat(alarm.read()).isZero();
    }
}
