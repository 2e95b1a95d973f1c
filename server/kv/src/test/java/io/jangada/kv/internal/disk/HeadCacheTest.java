package io.jangada.kv.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.StoredVersion;
import io.jangada.kv.internal.record.StoredVersion.Previous;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** The bound of the cache, and readers that fill it while the writer changes a key. */
final class HeadCacheTest {

    private static final int CAPACITY = 64 << 10;
    private static final Key KEY = Key.of("a");

    private final HeadCache cache = new HeadCache(CAPACITY);

    private static StoredVersion head(Key key, long id, int valueSize) {
        return new StoredVersion(
                key,
                id,
                2,
                2,
                1,
                0,
                valueSize,
                Previous.NONE,
                null,
                Value.of("v".repeat(valueSize)));
    }

    private static void update(HeadCache target, StoredVersion head) {
        target.update(head.key(), Records.encode(head), Objects.requireNonNull(head.value()));
    }

    private @Nullable StoredVersion cached(Key key) {
        return cache.bucket(cache.slotOf(key)).head(key);
    }

    @Test
    void staysWithinItsCapacity() {
        for (int i = 1; i < 2_000; i++) {
            Key key = Key.of("k" + i);
            update(cache, head(key, i, i));
            assertThat(cache.bytes()).isLessThanOrEqualTo(CAPACITY);
        }
        assertThat(cache.bytes()).isGreaterThan(CAPACITY / 2);
    }

    @Test
    void keepsEveryKeyWhileAllFit() {
        List<Key> keys = IntStream.range(0, 200).mapToObj(i -> Key.of("k" + i)).toList();
        keys.forEach(key -> update(cache, head(key, 1, 100)));

        assertThat(keys).allMatch(key -> cached(key) != null);
    }

    @Test
    void evictsValuesBeforeHeads() {
        List<Key> keys = IntStream.range(0, 800).mapToObj(i -> Key.of("k" + i)).toList();
        keys.forEach(key -> update(cache, head(key, 1, 1_000)));

        assertThat(keys).allMatch(key -> cached(key) != null);
    }

    @Test
    void headsLeaveRoomForValues() {
        for (int i = 0; i < 2_000; i++) {
            Key key = Key.of("k".repeat(100) + i);
            update(cache, head(key, 1, 1));
            assertThat(cache.bytes()).isLessThanOrEqualTo(CAPACITY);
        }
        List<StoredVersion> heads =
                IntStream.range(0, 20).mapToObj(i -> head(Key.of("k" + i), 1, 1_000)).toList();
        heads.forEach(head -> update(cache, head));

        assertThat(heads).filteredOn(head -> cache.value(head) != null).hasSizeGreaterThan(10);
    }

    @Test
    void holdsTheLargestRecordAndKeyButNoLongerKey() {
        HeadCache large = new HeadCache(1 << 20);
        Key longest = Key.of("k".repeat(HeadBucket.KEY_BYTES_MAX));
        Value inline = Value.of("v".repeat(Records.INLINE_VALUE_BYTES_MAX));
        for (Key key : List.of(longest, longest.successor())) {
            StoredVersion head =
                    new StoredVersion(
                            key,
                            Long.MAX_VALUE,
                            2,
                            Long.MAX_VALUE,
                            Long.MAX_VALUE,
                            -1,
                            inline.size(),
                            Previous.APART,
                            null,
                            inline);
            update(large, head);

            assertThat(large.bucket(large.slotOf(key)).head(key))
                    .isEqualTo(key.equals(longest) ? head : null);
        }
    }

    @Test
    void dropsTheOldestOfTooManyKeysInOneSlot() {
        List<Key> keys =
                IntStream.range(0, 100_000)
                        .mapToObj(i -> Key.of("k" + i))
                        .filter(key -> cache.slotOf(key) == 0)
                        .limit(HeadBucket.ENTRIES_MAX + 1)
                        .toList();
        long emptyBytes = cache.bytes();
        keys.forEach(key -> update(cache, head(key, 1, 1)));
        assertThat(keys).filteredOn(key -> cached(key) == null).containsExactly(keys.getFirst());

        keys.forEach(key -> cache.remove(key));
        assertThat(keys).allMatch(key -> cached(key) == null);
        assertThat(cache.bytes()).isEqualTo(emptyBytes);
    }

    @Test
    void keepsAKeyThatIsReadWhileOthersPassThrough() {
        update(cache, head(KEY, 1, 100));
        for (int i = 0; i < 1_000; i++) {
            assertThat(cached(KEY)).isEqualTo(head(KEY, 1, 100));
            Key other = Key.of("k" + i);
            update(cache, head(other, 1, 1_000));
        }
    }

    @Test
    void keepsALargeVersionWithoutItsValue() {
        update(cache, head(KEY, 1, CAPACITY / 4));

        assertThat(cached(KEY)).isEqualTo(head(KEY, 1, CAPACITY / 4).with(null));
    }

    @Test
    void cachesALargeValueOnlyWhenItIsRead() {
        HeadCache roomy = new HeadCache(1 << 20);
        StoredVersion small = head(KEY, 1, HeadCache.WRITTEN_VALUE_BYTES_MAX);
        StoredVersion large = head(KEY, 2, HeadCache.WRITTEN_VALUE_BYTES_MAX + 1);
        int slot = roomy.slotOf(KEY);

        update(roomy, small);
        assertThat(roomy.value(small)).isEqualTo(small.value());

        update(roomy, large);
        assertThat(roomy.bucket(slot).head(KEY)).isEqualTo(large.with(null));

        roomy.fill(slot, roomy.bucket(slot), large);
        assertThat(roomy.value(large)).isEqualTo(large.value());
    }

    @Test
    void readerCannotCacheAVersionThatWasReplacedMeanwhile() {
        int slot = cache.slotOf(KEY);
        for (int round = 0; round < 2; round++) { // from an unused slot, then from an emptied one
            HeadBucket seen = cache.bucket(slot);
            cache.remove(KEY);
            cache.fill(slot, seen, head(KEY, 1, 1));
            assertThat(cached(KEY)).isNull();
        }
        cache.fill(slot, cache.bucket(slot), head(KEY, 2, 1));
        assertThat(cached(KEY)).isEqualTo(head(KEY, 2, 1));
    }
}
