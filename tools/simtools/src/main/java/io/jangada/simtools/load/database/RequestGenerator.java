package io.jangada.simtools.load.database;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.simtools.model.StoreModel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates random valid requests for the store. It looks at the newest model, so that most
 * revisions and leases that it names exist or have only just stopped existing.
 */
final class RequestGenerator {
    static final List<String> USERS = List.of("alice", "bob");
    static final List<String> PREFIXES = List.of("a/", "b/", "c/");

    private static final int OPERATIONS_MAX = 128;

    /** Higher IDs belong to the {@link LeaseHolder}s, and only expiry ends those leases. */
    static final int LEASE_IDS = 5;

    private static final int TXN_DEPTH_MAX = 3;

    private final Choice choice;
    private final ReferenceLog log;
    private final LoadSize size;

    /** Most keys of one request share this prefix, so that one permission can cover them. */
    private String prefix = PREFIXES.getFirst();

    RequestGenerator(Choice choice, ReferenceLog log, LoadSize size) {
        this.choice = choice;
        this.log = log;
        this.size = size;
    }

    private StoreModel store() {
        return log.latest().store();
    }

    <T> T oneOf(List<T> values) {
        return values.get(choice.below(values.size()));
    }

    private <T> List<T> upTo(int count, Supplier<T> element) {
        return Stream.generate(element).limit(choice.below(count + 1)).toList();
    }

    /** Root, an ordinary user or, rarely, an anonymous client or one with an outdated token. */
    Caller caller() {
        if (choice.happens(0.03)) {
            return Caller.ANONYMOUS;
        }
        long revision = log.latest().auth().revision() - (choice.happens(0.03) ? 1 : 0);
        return new Caller(choice.happens(0.55) ? AuthStore.ROOT : oneOf(USERS), revision);
    }

    /** A command that an application sends. */
    Command write() {
        prefix = oneOf(PREFIXES);
        int kind = choice.below(100);
        if (kind < 45) {
            return put();
        }
        if (kind < 53) {
            return delete();
        }
        if (kind < 62) {
            return new LeaseGrant(anyLeaseId(), choice.between(1, 60));
        }
        if (kind < 66) {
            return new LeaseRevoke(Math.min(lease(), LEASE_IDS), 0);
        }
        return kind < 99 ? validTxn() : txnWithLargeResult();
    }

    /** A small request with the largest result: one put, and every key 127 times. */
    private Txn txnWithLargeResult() {
        List<Operation> operations = new ArrayList<>(List.of(put()));
        operations.addAll(Collections.nCopies(OPERATIONS_MAX - 1, Range.of(KeyRange.ALL)));
        return new Txn(List.of(), operations, List.of());
    }

    /** A range or a read-only transaction. */
    Operation read() {
        prefix = oneOf(PREFIXES);
        return choice.happens(0.75)
                ? range()
                : new Txn(upTo(2, this::compare), upTo(3, this::range), upTo(3, this::range));
    }

    Compact compaction() {
        long newest = store().revision();
        return new Compact(
                choice.happens(0.7) ? Math.max(1, newest - choice.below(12)) : revision());
    }

    /** Stands in for the lease timer in the legacy profile, whose saved seeds must not change. */
    Command leaseUpkeep() {
        long current = store().leaseKeeper();
        if (current == 0 || choice.happens(0.2)) {
            return new LeaseKeeper(current + 1);
        }
        long keeper = choice.happens(0.2) ? Math.max(1, current - 1) : current;
        return choice.happens(0.3)
                ? new LeaseRevoke(lease(), keeper)
                : new LeaseCheckpoint(
                        keeper,
                        upTo(3, () -> new LeaseCheckpoint.Remaining(lease(), choice.below(60))));
    }

    /** A positive revision, most often near the compaction revision or the newest one. */
    long revision() {
        long oldest = Math.max(1, store().compactRevision());
        long newest = store().revision();
        long revision =
                switch (choice.below(4)) {
                    case 0 -> oldest + choice.between(-2, 2);
                    case 1 -> newest + choice.between(-1, 3);
                    default -> choice.between(oldest, newest + 1);
                };
        return Math.max(1, revision);
    }

    long lease() {
        List<Lease> leases = store().leases();
        return leases.isEmpty() || choice.happens(0.1) ? anyLeaseId() : oneOf(leases).id();
    }

    private long anyLeaseId() {
        return 1L + choice.below(LEASE_IDS);
    }

    private Key key() {
        return Key.of((choice.happens(0.9) ? prefix : oneOf(PREFIXES)) + choice.below(size.keys()));
    }

    /** One key, a prefix, an interval that may be empty, or an open range. */
    KeyRange keyRange() {
        return switch (choice.below(12)) {
            case 0, 1, 2, 3 -> KeyRange.of(key());
            case 4, 5, 6, 7 ->
                    KeyRange.prefix(Key.of(choice.happens(0.7) ? prefix : oneOf(PREFIXES)));
            case 8, 9 -> KeyRange.of(key(), key());
            case 10 -> KeyRange.from(key());
            default -> KeyRange.ALL;
        };
    }

    private Value value() {
        int padding = choice.happens(0.05) ? choice.below(size.valueBytes()) : 0;
        return Value.of(choice.below(1000) + "x".repeat(padding));
    }

    private Put put() {
        boolean ignoreValue = choice.happens(0.04);
        boolean ignoreLease = choice.happens(0.04);
        return new Put(
                key(),
                ignoreValue ? Value.EMPTY : value(),
                !ignoreLease && choice.happens(0.25) ? lease() : 0,
                choice.happens(0.4),
                ignoreValue,
                ignoreLease);
    }

    private DeleteRange delete() {
        return new DeleteRange(
                choice.happens(0.4) ? KeyRange.of(key()) : keyRange(), choice.happens(0.6));
    }

    private Range range() {
        Range.Sort sort =
                new Range.Sort(
                        oneOf(List.of(Range.Order.values())),
                        oneOf(List.of(Range.Target.values())));
        return new Range(
                keyRange(),
                choice.happens(0.3) ? revision() : 0,
                choice.happens(0.4) ? choice.between(1, 4) : 0,
                choice.happens(0.3) ? sort : Range.Sort.BY_KEY,
                new Range.Filter(bound(), bound(), bound(), bound()),
                choice.happens(0.1),
                choice.happens(0.1));
    }

    private long bound() {
        return choice.happens(0.05) ? revision() : 0;
    }

    private Compare compare() {
        KeyRange keyRange = choice.happens(0.7) ? KeyRange.of(key()) : keyRange();
        Compare.Relation relation = oneOf(List.of(Compare.Relation.values()));
        Compare.Target target = oneOf(List.of(Compare.Target.values()));
        return switch (target) {
            case VALUE -> Compare.of(keyRange, relation, value());
            case VERSION, LEASE -> Compare.of(keyRange, target, relation, choice.below(4));
            case CREATE, MOD ->
                    Compare.of(keyRange, target, relation, choice.happens(0.3) ? 0 : revision());
        };
    }

    /** Draws until the transaction passes the checks that a server makes before it proposes. */
    private Txn validTxn() {
        Txn txn = txn(1);
        while (RequestValidator.check(txn, OPERATIONS_MAX) != null) {
            txn = txn(1);
        }
        return txn;
    }

    private Txn txn(int depth) {
        return new Txn(
                upTo(2, this::compare),
                upTo(5, () -> operation(depth)),
                upTo(4, () -> operation(depth)));
    }

    private Operation operation(int depth) {
        int kind = choice.below(100);
        if (kind < 15 && depth < TXN_DEPTH_MAX) {
            return txn(depth + 1);
        }
        if (kind < 65) {
            return put();
        }
        return kind < 75 ? delete() : range();
    }
}
