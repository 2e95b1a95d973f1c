package io.jangada.backup.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

final class ExternalSorterTest {
    @TempDir private Path folder;

    /** The memory allows many passes, one merge, and a sort without a file. */
    @ParameterizedTest
    @ValueSource(longs = {1_000, 500_000, 10_000_000})
    void sortsAsInMemoryAndLeavesNoFile(long memoryBytes) {
        Random random = new Random(memoryBytes);
        List<byte[]> records = new ArrayList<>();
        try (var sorter = new ExternalSorter(Arrays::compareUnsigned, folder, memoryBytes)) {
            for (int i = 0; i < 2_000; i++) {
                byte[] record = new byte[random.nextInt(i % 100 == 0 ? 100_000 : 4)];
                random.nextBytes(record);
                records.add(record);
                sorter.add(record);
            }
            records.sort(Arrays::compareUnsigned);
            for (int pass = 0; pass < 2; pass++) {
                List<byte[]> sorted = new ArrayList<>();
                sorter.forEach(sorted::add);
                assertThat(Arrays.deepEquals(sorted.toArray(), records.toArray())).isTrue();
            }
            assertThat(folder).as("what a crash would leave").isEmptyDirectory();
        }
    }

    @Test
    void needsItsDirectoryOnlyBeyondItsMemory() {
        Path missing = folder.resolve("missing");
        try (var sorter = new ExternalSorter(Arrays::compareUnsigned, missing, 1_000)) {
            sorter.add(new byte[900]);
            assertThat(sorter).hasSize(1);
            assertThatThrownBy(() -> sorter.add(new byte[100]))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("cannot sort the keys in a temporary file in " + missing);
        }
    }
}
