package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The bound of the cache, and readers that fill it while the writer changes a key. */
final class HeadCacheTest {

    private static final int CAPACITY = 64 << 10;
    private static final Key KEY = Key.of("a");

    private final HeadCache cache = new HeadCache(CAPACITY);

    private static StoredVersion head(Key key, long id, int valueSize) {
        return StoredVersion.of(
                new KeyValue(key, 2, 2, 1, Value.of("v".repeat(valueSize)), 0), id, false);
    }

    private @Nullable StoredVersion cached(Key key) {
        return HeadCache.head(cache.entry(cache.slotOf(key)), key);
    }

    @Test
    void staysWithinItsCapacity() {
        for (int i = 1; i < 2_000; i++) {
            Key key = Key.of("k" + i);
            cache.update(key, head(key, i, i));
            assertThat(cache.bytes()).isLessThanOrEqualTo(CAPACITY);
        }
        assertThat(cache.bytes()).isGreaterThan(CAPACITY / 2);
    }

    @Test
    void keepsALargeVersionWithoutItsValue() {
        cache.update(KEY, head(KEY, 1, CAPACITY / 4));

        assertThat(cached(KEY)).isEqualTo(head(KEY, 1, CAPACITY / 4).with(null));
    }

    @Test
    void readerCannotCacheAVersionThatWasReplacedMeanwhile() {
        int slot = cache.slotOf(KEY);
        for (int round = 0; round < 2; round++) { // from an unused slot, then from an emptied one
            HeadCache.Entry seen = cache.entry(slot);
            cache.update(KEY, null);
            cache.fill(slot, seen, head(KEY, 1, 1));
            assertThat(cached(KEY)).isNull();
        }
        cache.fill(slot, cache.entry(slot), head(KEY, 2, 1));
        assertThat(cached(KEY)).isEqualTo(head(KEY, 2, 1));
    }
}
