package io.jangada.kv.internal.command;

import static io.jangada.kv.StoreFixtures.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Compare;
import io.jangada.kv.RandomRequests;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.view.RevisionView;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the summary-based evaluation of range compares with direct evaluation. */
final class RangeComparesTest {
    @Test
    void summariesAgreeWithDirectEvaluation() {
        for (int seed = 0; seed < 200; seed++) {
            RandomRequests requests = new RandomRequests(new Random(seed));
            Store store = Store.inMemory();
            for (int i = 0; i < 30; i++) {
                apply(store, i % 3 == 0 ? requests.command() : requests.put());
                requests.around(store.revision());
            }
            List<Compare> compares = Stream.generate(requests::compare).limit(100).toList();
            Txn nested = new Txn(compares.subList(50, 100), List.of(), List.of());
            Txn txn = new Txn(compares.subList(0, 50), List.of(), List.of(nested));
            try (RevisionPin pin = store.history().pin()) {
                RevisionView view = store.history().view(pin);
                Predicate<Compare> holds = RangeCompares.of(txn, view);
                assertThat(holds).isInstanceOf(RangeCompares.class);
                for (Compare compare : compares) {
                    assertThat(holds.test(compare))
                            .as("seed %d: %s", seed, compare)
                            .isEqualTo(view.evaluate(compare));
                }
            }
        }
    }
}
