package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

@Tag("long")
final class StorageCheckEntryPointTest {
    @Test
    void findsNoViolationInUnmutatedLog() {
        assertThat(StorageCheckEntryPoint.run("cuts 40")).isNull();
        assertThat(StorageCheckEntryPoint.run("damages 400")).isNull();
        assertThat(StorageCheckEntryPoint.run("records 50")).isNull();
        assertThat(StorageCheckEntryPoint.run("matrix 1000")).isNull();
    }

    @Test
    void stopsAtFirstViolation() {
        List<Tally.Part> parts =
                List.of(
                        tally -> tally.count("cases"),
                        tally -> tally.recordViolation("skipped"),
                        tally -> tally.recordViolation("a byte is lost"),
                        tally -> tally.recordViolation("too late"));
        assertThat(StorageCheckEntryPoint.firstViolation("I9", parts, 2))
                .isEqualTo("I9 after 2 parts: a byte is lost");
        assertThat(StorageCheckEntryPoint.firstViolation("I9", parts, 4)).isNull();
    }

    @Test
    void rejectsInvalidSpec() {
        assertThatThrownBy(() -> StorageCheckEntryPoint.run("rust 1"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> StorageCheckEntryPoint.run("cuts"))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
