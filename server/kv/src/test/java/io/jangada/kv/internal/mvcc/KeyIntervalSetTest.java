package io.jangada.kv.internal.mvcc;

import static io.jangada.kv.StoreFixtures.applyTxn;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Tests that overlapping deletes in one command visit each key once. */
final class KeyIntervalSetTest {
    private static final int KEYS = 20;

    private static Key key(int number) {
        return Key.of(Character.toString('a' + number));
    }

    @Test
    void returnsEachKeyOnlyForFirstDeleteThatCoversIt() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            KeyIntervalSet ranges = new KeyIntervalSet();
            boolean[] deleted = new boolean[KEYS];
            for (int i = 0; i < 12; i++) {
                int start = random.nextInt(KEYS);
                int end = start - 1 + random.nextInt(7);
                List<Integer> expected = new ArrayList<>();
                for (int number = start; number < Math.min(end, KEYS); number++) {
                    if (!deleted[number]) {
                        deleted[number] = true;
                        expected.add(number);
                    }
                }
                List<Integer> actual = new ArrayList<>();
                KeyInterval range = new KeyInterval(key(start), end >= KEYS ? null : key(end));
                for (KeyInterval part : ranges.add(range)) {
                    int until = part.end() == null ? KEYS : part.end().at(0) - 'a';
                    for (int number = part.start().at(0) - 'a'; number < until; number++) {
                        actual.add(number);
                    }
                }
                assertThat(actual).as("seed %d", seed).isEqualTo(expected);
            }
        }
    }

    @Test
    void deletesKeyPutBetweenTwoDeletes() {
        Store store = Store.inMemory();
        DeleteRange all = DeleteRange.of(KeyRange.ALL);
        Result.TxnResult result = applyTxn(store, txn(all, put("a", "1"), all));
        assertThat(result.results().getLast()).isEqualTo(new Result.DeleteResult(2, 1, List.of()));
        assertThat(store.keys()).isZero();
    }
}
