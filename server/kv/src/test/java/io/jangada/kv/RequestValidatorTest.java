package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.keyRange;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.singleKey;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.Compare.Target;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Tests the validation of requests before they are proposed. */
class RequestValidatorTest {

    private static final int OPERATIONS_MAX = 128;

    @Test
    void everyOperationNeedsKey() {
        KeyRange none = KeyRange.of(Key.EMPTY, Key.of("b"));
        assertThat(RequestValidator.check(Range.of(none))).isEqualTo(Refusal.KEY_NOT_PROVIDED);
        assertThat(RequestValidator.check(DeleteRange.of(none)))
                .isEqualTo(Refusal.KEY_NOT_PROVIDED);
        assertThat(RequestValidator.check(put("", "1"))).isEqualTo(Refusal.KEY_NOT_PROVIDED);
        assertThat(check(txn(Range.of(none)))).isEqualTo(Refusal.KEY_NOT_PROVIDED);
        assertThat(check(txn(txn(put("", "1"))))).isEqualTo(Refusal.KEY_NOT_PROVIDED);
        Compare compare = Compare.of(none, Target.MOD, Relation.EQUAL, 0);
        Txn txn = new Txn(List.of(compare), List.of(), List.of());
        assertThat(check(txn)).isEqualTo(Refusal.KEY_NOT_PROVIDED);
        assertThat(RequestValidator.check(Range.of(singleKey("a")))).isNull();
    }

    @Test
    void rejectsValueOrLeaseThatIsToBeIgnored() {
        Put value = new Put(Key.of("a"), Value.of("1"), 0, false, true, false);
        Put lease = new Put(Key.of("a"), Value.of("1"), 7, false, false, true);
        assertThat(RequestValidator.check(value)).isEqualTo(Refusal.VALUE_PROVIDED);
        assertThat(RequestValidator.check(lease)).isEqualTo(Refusal.LEASE_PROVIDED);
        assertThat(check(txn(lease))).isEqualTo(Refusal.LEASE_PROVIDED);
        assertThat(RequestValidator.check(new Put(Key.of("a"), Value.EMPTY, 0, true, true, true)))
                .isNull();
    }

    @Test
    void limitsLongestListOfTransaction() {
        Compare compare = Compare.of(singleKey("a"), Target.MOD, Relation.EQUAL, 0);
        for (int size : new int[] {128, 129}) {
            Refusal expected = size == 128 ? null : Refusal.TOO_MANY_OPERATIONS;
            List<Operation> reads = Collections.nCopies(size, read("a"));
            List<Compare> compares = Collections.nCopies(size, compare);
            assertThat(check(new Txn(compares, List.of(), List.of()))).isEqualTo(expected);
            assertThat(check(new Txn(List.of(), reads, List.of()))).isEqualTo(expected);
            assertThat(check(new Txn(List.of(), List.of(), reads))).isEqualTo(expected);
        }
    }

    @Test
    void nestedTransactionGetsRemainderOfParentLimit() {
        List<Operation> outer = new ArrayList<>(Collections.nCopies(27, read("a")));
        outer.add(txn(Collections.nCopies(100, read("a")).toArray(Operation[]::new)));
        assertThat(check(new Txn(List.of(), outer, List.of()))).isNull();
        assertThat(check(new Txn(List.of(), List.of(), outer))).isNull();
        outer.add(read("a"));
        assertThat(check(new Txn(List.of(), List.of(), outer)))
                .isEqualTo(Refusal.TOO_MANY_OPERATIONS);
        assertThat(check(new Txn(List.of(), outer, List.of())))
                .isEqualTo(Refusal.TOO_MANY_OPERATIONS);
    }

    @Test
    void limitsNestingByOperationsAndByDepth() {
        assertThat(check(nested(128))).isNull();
        assertThat(check(nested(129))).isEqualTo(Refusal.TOO_MANY_OPERATIONS);
        int generous = 1_000_000;
        assertThat(RequestValidator.check(nested(RequestValidator.DEPTH_MAX), generous)).isNull();
        assertThat(RequestValidator.check(nested(RequestValidator.DEPTH_MAX + 1), generous))
                .isEqualTo(Refusal.TOO_MANY_OPERATIONS);
    }

    /** The limits on single lists alone would allow 43 * 43 * 42 reads. */
    @Test
    void limitsTotalReadsOfNestedTransactions() {
        for (int size : new int[] {8, 7}) {
            Refusal expected = size == 8 ? Refusal.TOO_MANY_OPERATIONS : null;
            Txn inner = new Txn(List.of(), Collections.nCopies(size, read("a")), List.of());
            Txn middle = new Txn(List.of(), Collections.nCopies(7, inner), List.of());
            assertThat(check(new Txn(List.of(), Collections.nCopies(7, middle), List.of())))
                    .isEqualTo(expected);
        }
    }

    @Test
    void rejectsDuplicateKeyWithinBranch() {
        assertDuplicate(txn(put("a", "1"), put("a", "2")));
        assertDuplicate(txn(put("b", "1"), DeleteRange.of(keyRange("a", "c"))));
        assertDuplicate(txn(DeleteRange.of(keyRange("a", "c")), put("b", "1")));
        assertDuplicate(txn(delete("a"), put("a", "1")));
        assertDuplicate(new Txn(List.of(), List.of(), List.of(put("a", ""), put("a", ""))));
        assertFine(txn(put("a", "1"), put("b", "1"), delete("c")));
        assertFine(txn(put("c", "1"), DeleteRange.of(keyRange("a", "c"))));
    }

    @Test
    void deletionsMayOverlap() {
        assertFine(txn(delete("a"), delete("a"), DeleteRange.of(KeyRange.ALL)));
        assertFine(txn(DeleteRange.of(KeyRange.ALL), txn(DeleteRange.of(KeyRange.ALL))));
    }

    @Test
    void differentBranchesMayWriteSameKey() {
        assertFine(new Txn(List.of(), List.of(put("a", "1")), List.of(put("a", "2"))));
        Txn either = new Txn(List.of(), List.of(put("a", "1")), List.of(put("a", "2")));
        assertFine(txn(either));
        assertDuplicate(txn(either, put("a", "3")));
        assertDuplicate(txn(either, either));
        assertFine(txn(new Txn(List.of(), List.of(put("a", "1")), List.of(delete("a")))));
    }

    @Test
    void nestedWritesCountForEnclosingBranch() {
        assertDuplicate(txn(put("a", "1"), txn(txn(put("a", "2")))));
        assertDuplicate(txn(txn(put("a", "1")), txn(delete("a"))));
        assertDuplicate(txn(txn(delete("a")), txn(put("a", "1"))));
        assertDuplicate(txn(read("x"), txn(put("a", "1"), put("a", "2"))));
    }

    @Test
    void compareRejectsOperandOfOtherTarget() {
        assertThatThrownBy(() ->
                        new Compare(singleKey("a"), Target.VALUE, Relation.EQUAL, 1, Value.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() ->
                        new Compare(singleKey("a"), Target.MOD, Relation.EQUAL, 1, Value.of("x")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void duplicateDetectionMatchesReferenceModel() {
        int refused = 0;
        for (int seed = 0; seed < 20_000; seed++) {
            Txn txn = new RandomRequests(new Random(seed)).txn(2);
            boolean expected =
                    ReferenceStore.writesTwice(txn.success())
                            || ReferenceStore.writesTwice(txn.failure());
            assertThat(check(txn) == Refusal.DUPLICATE_KEY)
                    .as("seed %d: %s", seed, txn)
                    .isEqualTo(expected);
            refused += expected ? 1 : 0;
        }
        assertThat(refused).isBetween(2_000, 18_000);
    }

    private static @Nullable Refusal check(Txn txn) {
        return RequestValidator.check((Command) txn, OPERATIONS_MAX);
    }

    private static Txn nested(int depth) {
        Txn txn = txn();
        for (int i = 1; i < depth; i++) {
            txn = txn(txn);
        }
        return txn;
    }

    private static void assertDuplicate(Txn txn) {
        assertThat(check(txn)).isEqualTo(Refusal.DUPLICATE_KEY);
    }

    private static void assertFine(Txn txn) {
        assertThat(check(txn)).isNull();
    }
}
