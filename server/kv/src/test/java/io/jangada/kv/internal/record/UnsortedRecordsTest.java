package io.jangada.kv.internal.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;

final class UnsortedRecordsTest {
    private static final int KEYS = 64;

    /** "Aa" and "BB" have the same hash, and so has every sequence of them. */
    private static byte[] collidingKey(int number) {
        String bits = Integer.toBinaryString(KEYS + number);
        return bits.replace("0", "Aa").replace("1", "BB").getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void keysThatCollideAreFoundAndReplaced() {
        UnsortedRecords records = new UnsortedRecords(KEYS);
        for (byte round = 0; round < 2; round++) {
            for (int i = 0; i < KEYS - 1; i++) {
                records.put(collidingKey(i), new byte[] {round, (byte) i});
            }
        }

        for (int i = 0; i < KEYS - 1; i++) {
            assertThat(records.get(collidingKey(i))).containsExactly(1, i);
        }
        assertThat(records.get(collidingKey(KEYS - 1))).isNull();
        assertThat(records.size()).isEqualTo(KEYS - 1).isGreaterThan(UnsortedRecords.PROBES_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 1000})
    void readerSortsAllThatArrivedSinceTheLastOne(int capacity) {
        UnsortedRecords records = new UnsortedRecords(capacity);
        TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        Random random = new Random(capacity);
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < round; i++) {
                byte[] key = {(byte) random.nextInt()};
                byte[] value = {(byte) round, (byte) i};
                records.put(key, value);
                model.put(key, value);
            }

            assertThat(records.sorted().keySet()).containsExactlyElementsOf(model.keySet());
            assertThat(records.sorted().values())
                    .map(entry -> entry.value)
                    .containsExactlyElementsOf(model.values());
        }
    }
}
