package io.jangada.kv.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Compares {@link KeyRangeSet} with a brute-force check of each key against each range. */
final class KeyRangeSetTest {
    private static final int KEYS = 12;

    private static Key key(int number) {
        return Key.of(String.valueOf((char) ('a' + number)));
    }

    private static KeyRange keyRange(Random random) {
        int from = random.nextInt(KEYS);
        return switch (random.nextInt(5)) {
            case 0, 1 -> KeyRange.of(key(from));
            case 2 -> random.nextInt(4) == 0 ? KeyRange.from(key(from)) : KeyRange.of(key(from));
            default -> KeyRange.of(key(from), key(from + 1 + random.nextInt(4)));
        };
    }

    /** Includes the keys between the letters, which single-key ranges do not cover. */
    private static List<Key> all() {
        List<Key> all = new ArrayList<>();
        for (int i = 0; i < KEYS + 6; i++) {
            all.add(key(i));
            all.add(key(i).successor());
        }
        return all;
    }

    @Test
    void coversRangeExactlyIfItCoversEveryKey() {
        int covered = 0;
        for (int seed = 0; seed < 20_000; seed++) {
            Random random = new Random(seed);
            List<KeyRange> granted =
                    IntStream.range(0, random.nextInt(6)).mapToObj(_ -> keyRange(random)).toList();
            KeyRange wanted = keyRange(random);
            boolean expected =
                    all().stream()
                            .filter(wanted::contains)
                            .allMatch(key -> granted.stream().anyMatch(each -> each.contains(key)));
            if (wanted.isOpen()) {
                expected &= granted.stream().anyMatch(KeyRange::isOpen);
            }
            covered += expected ? 1 : 0;
            assertThat(new KeyRangeSet(granted).covers(wanted))
                    .as("seed %d: %s in %s", seed, wanted, granted)
                    .isEqualTo(expected);
            int cut = random.nextInt(granted.size() + 1);
            KeyRangeSet ofTwoRoles =
                    KeyRangeSet.union(
                            List.of(
                                    new KeyRangeSet(granted.subList(0, cut)),
                                    new KeyRangeSet(granted.subList(cut, granted.size()))));
            assertThat(ofTwoRoles.covers(wanted)).as("seed %d", seed).isEqualTo(expected);
        }
        assertThat(covered).isBetween(1000, 19_000);
    }

    @Test
    void emptyRangeIsCheckedByItsStartKey() {
        KeyRangeSet one = new KeyRangeSet(List.of(KeyRange.of(key(3))));
        assertThat(one.covers(KeyRange.of(key(3), key(1)))).isTrue();
        assertThat(one.covers(KeyRange.of(key(2), key(1)))).isFalse();
    }
}
