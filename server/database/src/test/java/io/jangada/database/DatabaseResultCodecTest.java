package io.jangada.database;

import static io.jangada.database.DatabaseResultCodec.PAIRS_MAX;
import static io.jangada.database.DatabaseResultCodec.isWithoutResponse;
import static io.jangada.database.DatabaseResultCodec.withoutResponse;
import static io.jangada.node.session.SessionLimits.RESPONSE_BYTES_MAX;
import static io.jangada.node.session.SessionLimits.SUMMARY_BYTES_MAX;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.store.ResultBudget;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

final class DatabaseResultCodecTest {
    private static final DatabaseResultCodec CODEC = new Database().resultCodec();
    private static final KeyValue PAIR = new KeyValue(Key.of("k"), 1, 2, 3, Value.of("v"), -4);

    private static final Result.TxnResult EVERY_KIND =
            new Result.TxnResult(
                    9,
                    false,
                    List.of(
                            new Result.PutResult(9, PAIR),
                            new Result.PutResult(9, null),
                            new Result.DeleteResult(9, 2, List.of(PAIR)),
                            new Result.RangeResult(8, List.of(PAIR), true, 5),
                            new Result.TxnResult(9, true, List.of())));

    private static String hex(Result result) {
        return HexFormat.of().formatHex(CODEC.encode(result).toArray());
    }

    private static Result.PutResult putWithPrevious(int valueBytes) {
        return new Result.PutResult(
                7, new KeyValue(Key.of("k"), 1, 1, 1, Value.of("v".repeat(valueBytes)), 0));
    }

    @Test
    void resultsMatchGoldenBytesAndRoundTrip() {
        String pair = "016b020406017607";
        assertThat(hex(EVERY_KIND))
                .isEqualTo(
                        "04120005"
                                + ("011201" + pair)
                                + "011200"
                                + ("02120401" + pair)
                                + ("031001" + pair + "010a")
                                + "04120100");
        assertThat(hex(new Result.CompactResult(3))).isEqualTo("0506");
        assertThat(hex(new Result.Done(3))).isEqualTo("0606");
        assertThat(hex(withoutResponse(EVERY_KIND))).isEqualTo("041200010612");
        for (Result result : List.of(EVERY_KIND, new Result.CompactResult(3), new Result.Done(3))) {
            assertThat(CODEC.decode(CODEC.encode(result))).isEqualTo(result);
        }
    }

    @Test
    void refusalsKeepTheirCodes() {
        String[] names =
                """
                KEY_NOT_PROVIDED KEY_NOT_FOUND VALUE_PROVIDED LEASE_PROVIDED LEASE_NOT_FOUND
                LEASE_EXISTS NOT_KEEPER LEASE_TTL_TOO_LARGE TOO_MANY_OPERATIONS DUPLICATE_KEY
                INVALID_SORT_OPTION COMPACTED FUTURE_REVISION NO_SPACE USER_EMPTY ROLE_EMPTY
                USER_EXISTS USER_NOT_FOUND ROLE_EXISTS ROLE_NOT_FOUND ROLE_NOT_GRANTED
                PERMISSION_NOT_GRANTED PERMISSION_DENIED OLD_AUTH_REVISION NO_ROOT_USER
                NO_ROOT_ROLE INVALID_AUTH_MANAGEMENT READ_ONLY\
                """
                        .split("\\s", -1);
        assertThat(names).hasSameSizeAs(Refusal.values());
        for (int code = 0; code < names.length; code++) {
            Refusal refusal = Refusal.valueOf(names[code]);
            assertThat(hex(refusal)).isEqualTo("00%02x", code);
            assertThat(CODEC.decode(CODEC.summarize(refusal))).isEqualTo(refusal);
        }
    }

    @Test
    void summaryIsTheWholeResultIfThatFits() {
        for (Result small :
                List.of(
                        new Result.PutResult(Long.MAX_VALUE, null),
                        new Result.DeleteResult(Long.MAX_VALUE, Long.MAX_VALUE, List.of()),
                        putWithPrevious(SUMMARY_BYTES_MAX - 10))) {
            assertThat(CODEC.decode(CODEC.summarize(small))).isEqualTo(small);
            assertThat(isWithoutResponse(small)).isFalse();
        }
    }

    @Test
    void summaryOfALargerResultHasTheRevisionAndTheBranch() {
        Result put = CODEC.decode(CODEC.summarize(putWithPrevious(SUMMARY_BYTES_MAX - 9)));
        Result txn = CODEC.decode(CODEC.summarize(EVERY_KIND));
        assertThat(put).isEqualTo(new Result.TxnResult(7, true, List.of(new Result.Done(7))));
        assertThat(txn).isEqualTo(new Result.TxnResult(9, false, List.of(new Result.Done(9))));
        assertThat(List.of(put, txn)).allMatch(DatabaseResultCodec::isWithoutResponse);
    }

    @Test
    void cachesUpToTheLimitsOnBytesAndPairs() {
        Result largest = putWithPrevious(RESPONSE_BYTES_MAX - 12);
        assertThat(CODEC.encode(largest).size()).isEqualTo(RESPONSE_BYTES_MAX);
        assertThat(CODEC.isCacheable(largest)).isTrue();
        assertThat(CODEC.isCacheable(putWithPrevious(RESPONSE_BYTES_MAX))).isFalse();
        Result.Answer half =
                new Result.DeleteResult(1, 1, Collections.nCopies(PAIRS_MAX / 2, PAIR));
        Result.Answer one = new Result.PutResult(1, PAIR);
        assertThat(CODEC.isCacheable(new Result.TxnResult(1, true, List.of(half, half)))).isTrue();
        assertThat(CODEC.isCacheable(new Result.TxnResult(1, true, List.of(half, half, one))))
                .isFalse();
    }

    @Test
    void doesNotReadThePairsOfAHugeResult() {
        List<KeyValue> huge =
                new AbstractList<>() {
                    @Override
                    public KeyValue get(int index) {
                        throw new AssertionError("pair " + index + " was read");
                    }

                    @Override
                    public int size() {
                        return 1_000_000;
                    }
                };
        Result result = new Result.DeleteResult(5, huge.size(), huge);
        assertThat(CODEC.isCacheable(result)).isFalse();
        assertThat(isWithoutResponse(CODEC.decode(CODEC.summarize(result)))).isTrue();
    }

    /** One member builds the whole result, and another has memory for {@code PAIRS_MAX} pairs. */
    @Test
    void membersWithDifferentBudgetsRememberTheSame() {
        Txn txn =
                new Txn(
                        List.of(),
                        List.of(Range.of(KeyRange.ALL), DeleteRange.of(KeyRange.of(Key.of("0")))),
                        List.of());
        for (int keys : List.of(PAIRS_MAX, PAIRS_MAX + 1)) {
            ResultBudget small = new ResultBudget(Long.MAX_VALUE, PAIRS_MAX);
            Result whole = applyAfterPuts(keys, txn, ResultBudget.unlimited());
            Result.Answer built = applyAfterPuts(keys, txn, small);
            Result limited = small.isExceeded() ? withoutResponse(built) : built;
            assertThat(CODEC.isCacheable(limited))
                    .isEqualTo(CODEC.isCacheable(whole))
                    .isEqualTo(keys == PAIRS_MAX);
            assertThat(CODEC.summarize(limited)).isEqualTo(CODEC.summarize(whole));
        }
    }

    private static Result.Answer applyAfterPuts(int keys, Txn txn, ResultBudget budget) {
        Database database = new Database();
        for (int i = 0; i < keys; i++) {
            database.applyWithoutResult(
                    i + 1, Commands.encode(Put.of(Key.of("" + i), Value.EMPTY), Long.MAX_VALUE));
        }
        return (Result.Answer)
                database.apply(keys + 1, Commands.encode(txn, Long.MAX_VALUE), budget);
    }

    @Test
    void limitsNestingToThatOfCommands() {
        Result.Answer nested = new Result.PutResult(1, null);
        for (int depth = 0; depth < RequestValidator.DEPTH_MAX; depth++) {
            nested = new Result.TxnResult(1, true, List.of(nested));
        }
        assertThat(CODEC.decode(CODEC.encode(nested))).isEqualTo(nested);
        Bytes deeper = CODEC.encode(new Result.TxnResult(1, true, List.of(nested)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CODEC.decode(deeper))
                .withMessageContaining("nest deeper");
    }

    @Test
    void damagedBytesAreRejectedOrDecodeCanonically() {
        byte[] valid = CODEC.encode(EVERY_KIND).toArray();
        for (int size = 0; size < valid.length; size++) {
            Bytes cut = Bytes.owned(Arrays.copyOf(valid, size));
            assertThatIllegalArgumentException().isThrownBy(() -> CODEC.decode(cut));
        }
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            byte[] damaged = valid.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            }
            Bytes bytes = Bytes.owned(damaged);
            try {
                assertThat(CODEC.encode(CODEC.decode(bytes))).isEqualTo(bytes);
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).hasMessageStartingWith("malformed result: ");
            }
        }
    }
}
