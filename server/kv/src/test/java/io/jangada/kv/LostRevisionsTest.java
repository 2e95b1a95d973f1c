package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.number;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.read;
import static io.jangada.kv.StoreFixtures.txn;
import static io.jangada.kv.StoreFixtures.when;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.Compare.Target;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Instant;
import java.util.List;

class LostRevisionsTest {
    private static final long FORK = 3;
    private static final long NOW = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

    /** As a fork of release 0.8.0 hands it out. */
    private static final long LIFTED = 221_270_400_000_000L;

    private final Store store = Store.inMemory();
    private long first;

    @BeforeEach
    void fork() {
        puts(store, "a", "1", "2");
        apply(store, new Fork(1, 1, History.Cause.RESTORED, NOW, Fork.Jump.SHORT, 0));
        first = store.revision();
    }

    private LostRevisions lost() {
        return new LostRevisions(store.histories(), store.revision());
    }

    private Result run(Command command) {
        return apply(store, lost().guard(command));
    }

    private Result range(Range.Filter filter) {
        return store.range((Range) lost().guardOperation(read("a").filter(filter)));
    }

    private static Txn putEitherWay(Compare compare) {
        return when(compare, List.of(put("then", "")), List.of(put("else", "")));
    }

    private static Refusal refusalAt(long revision, long current) {
        return revision > current ? Refusal.FUTURE_REVISION : Refusal.COMPACTED;
    }

    private List<Long> lostRevisions() {
        return List.of(FORK + 2, first - 2, first + 50_000, LIFTED);
    }

    @ParameterizedTest
    @EnumSource(names = {"MOD", "CREATE"})
    void guardThatNothingHasChangedFails(Target target) {
        for (long revision : lostRevisions()) {
            for (Relation relation : List.of(Relation.LESS, Relation.EQUAL)) {
                for (KeyRange keys :
                        List.of(
                                KeyRange.of(Key.of("a")),
                                KeyRange.of(Key.of("none")),
                                KeyRange.ALL)) {
                    Txn guarded = putEitherWay(Compare.of(keys, target, relation, revision));
                    var outer = (Result.TxnResult) run(txn(guarded));

                    assertThat(((Result.TxnResult) outer.results().getFirst()).succeeded())
                            .isFalse();
                    assertThat(((Result.TxnResult) run(guarded)).succeeded()).isFalse();
                }
            }
        }
        assertThat(read(store, read("then")).kvs()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"MOD", "CREATE"})
    void questionWhetherSomethingHasChangedRunsNeitherBranch(Target target) {
        for (long revision : lostRevisions()) {
            for (Relation relation : List.of(Relation.GREATER, Relation.NOT_EQUAL)) {
                Compare compare = number("a", target, relation, revision);
                Txn readOnly = when(compare, List.of(), List.of(read("a")));

                assertThat(
                                List.of(
                                        run(putEitherWay(compare)),
                                        run(txn(put("b", ""), putEitherWay(compare))),
                                        store.txn((Txn) lost().guardOperation(readOnly))))
                        .containsOnly(refusalAt(revision, first));
            }
        }
        assertThat(store.revision()).isEqualTo(first);
    }

    @Test
    void refusalHoldsIfTheStoreReachesTheRevisionMeanwhile() {
        Command guarded =
                lost().guard(
                                putEitherWay(
                                        number("a", Target.MOD, Relation.GREATER, first + 1_001)));
        for (int i = 0; i < 1_001; i++) {
            puts(store, "b", "");
        }

        assertThat(apply(store, guarded)).isEqualTo(Refusal.FUTURE_REVISION);
    }

    @Test
    void branchThatDoesNotRunIsNotRefused() {
        Txn nested = putEitherWay(number("a", Target.MOD, Relation.GREATER, FORK + 2));
        Compare holds = number("a", Target.MOD, Relation.EQUAL, FORK);

        assertThat(run(when(holds, List.of(), List.of(nested))))
                .isEqualTo(new Result.TxnResult(first, true, List.of()));
    }

    @Test
    void filterIsRefused() {
        for (long revision : lostRevisions()) {
            for (Range.Filter filter :
                    List.of(
                            new Range.Filter(revision, 0, 0, 0),
                            new Range.Filter(0, revision, 0, 0),
                            new Range.Filter(0, 0, revision, 0),
                            new Range.Filter(0, 0, 0, revision))) {
                assertThat(List.of(range(filter), run(txn(put("b", ""), read("a").filter(filter)))))
                        .containsOnly(refusalAt(revision, first));
            }
        }
    }

    @Test
    void compactionIsRefusedAndKeepsThePast() {
        for (long revision : List.of(FORK + 1, first - 1, first + 50_000, LIFTED)) {
            assertThat(run(new Compact(revision))).isEqualTo(refusalAt(revision, first));
        }
        assertThat(read(store, read("a").at(2)).kvs()).hasSize(1);
        assertThat(run(new Compact(FORK))).isInstanceOf(Result.CompactResult.class);
        assertThat(run(new Compact(first))).isInstanceOf(Result.CompactResult.class);
    }

    @Test
    void neighboursOfRealRevisionsAndOtherNumbersAreLeftAlone() {
        for (long seen : List.of(FORK, first)) {
            assertThat(
                            List.of(
                                    number("a", Target.MOD, Relation.LESS, seen + 1),
                                    number("a", Target.MOD, Relation.LESS, seen),
                                    number("a", Target.CREATE, Relation.GREATER, seen - 1),
                                    number("a", Target.CREATE, Relation.GREATER, seen),
                                    number("a", Target.MOD, Relation.NOT_EQUAL, seen),
                                    read("a")
                                            .filter(
                                                    new Range.Filter(
                                                            seen + 1, seen, seen, seen - 1))))
                    .noneMatch(lost()::areNamedBy);
        }
        assertThat(
                        List.of(
                                number("a", Target.MOD, Relation.LESS, Long.MAX_VALUE),
                                number("a", Target.MOD, Relation.LESS, (1L << 53) - 1),
                                number("a", Target.MOD, Relation.LESS, first + 1_000),
                                number("a", Target.MOD, Relation.GREATER, Long.MAX_VALUE),
                                number("a", Target.VERSION, Relation.GREATER, FORK + 2),
                                number("a", Target.LEASE, Relation.NOT_EQUAL, LIFTED)))
                .noneMatch(lost()::areNamedBy);
    }

    @Test
    void revisionsNextToTheEdgesAreLost() {
        long seen = FORK + 1;

        assertThat(
                        List.of(
                                number("a", Target.MOD, Relation.LESS, seen + 1),
                                number("a", Target.MOD, Relation.GREATER, seen),
                                number("a", Target.MOD, Relation.NOT_EQUAL, seen),
                                number("a", Target.MOD, Relation.NOT_EQUAL, first - 1),
                                read("a").filter(new Range.Filter(seen + 1, 0, 0, 0)),
                                read("a").filter(new Range.Filter(0, seen, 0, 0))))
                .allMatch(lost()::areNamedBy);
    }
}
