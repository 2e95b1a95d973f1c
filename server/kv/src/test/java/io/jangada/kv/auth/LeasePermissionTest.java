package io.jangada.kv.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/** Tests checking all keys of a lease against a user's permissions. */
final class LeasePermissionTest {
    private static Key key(Random random) {
        return Key.of(Character.toString('a' + random.nextInt(8)) + "\0".repeat(random.nextInt(2)));
    }

    @Test
    void checkingBySkippingAgreesWithCheckingEachKey() {
        for (int seed = 0; seed < 3000; seed++) {
            Random random = new Random(seed);
            List<KeyRange> keyRanges = new ArrayList<>();
            TreeSet<Key> keys = new TreeSet<>();
            for (int left = random.nextInt(7); left > 0; left--) {
                keyRanges.add(
                        switch (random.nextInt(5)) {
                            case 0 -> KeyRange.from(key(random));
                            case 1, 2 -> KeyRange.of(key(random));
                            default -> KeyRange.of(key(random), key(random));
                        });
            }
            for (int left = random.nextInt(4); left > 0; left--) {
                keys.add(key(random));
            }
            KeyRangeSet allowed = new KeyRangeSet(keyRanges);
            assertThat(allowed.coversAll(keys::ceiling))
                    .as("seed %d", seed)
                    .isEqualTo(keys.stream().allMatch(key -> allowed.covers(KeyRange.of(key))));
        }
    }

    @Test
    void lookupCountDoesNotGrowWithLeaseSize() {
        TreeSet<Key> keys = new TreeSet<>();
        for (int i = 0; i < 1000; i++) {
            keys.add(Key.of("a/" + i));
            keys.add(Key.of("c/" + i));
        }
        KeyRangeSet allowed =
                new KeyRangeSet(
                        List.of(KeyRange.prefix(Key.of("a/")), KeyRange.prefix(Key.of("c/"))));
        List<Key> lookUps = new ArrayList<>();
        boolean covered =
                allowed.coversAll(from -> {
                    lookUps.add(from);
                    return keys.ceiling(from);
                });
        assertThat(covered).isTrue();
        assertThat(lookUps).hasSize(3);
    }
}
