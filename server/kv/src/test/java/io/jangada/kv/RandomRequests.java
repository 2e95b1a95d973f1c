package io.jangada.kv;

import io.jangada.kv.Compare.Relation;
import io.jangada.kv.LeaseCheckpoint.Remaining;
import io.jangada.kv.Range.Filter;
import io.jangada.kv.Range.Order;
import io.jangada.kv.Range.Sort;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Generates requests deterministically from a seed, over so few keys and revisions that they often
 * conflict.
 */
public final class RandomRequests {

    private final Random random;
    private final String padding;
    private long revision = 1;

    public RandomRequests(Random random) {
        this(random, "");
    }

    /** Appends {@code padding} to some of the values. */
    RandomRequests(Random random, String padding) {
        this.random = random;
        this.padding = padding;
    }

    /** Makes later requests use revisions near this one. */
    public void around(long newRevision) {
        revision = newRevision;
    }

    /** A command that passes validation. */
    public Command command() {
        int operationsMax = 128;
        while (true) {
            Command command = unchecked();
            if (RequestValidator.check(command, operationsMax) == null) {
                return command;
            }
        }
    }

    Command unchecked() {
        int kind = random.nextInt(20);
        if (kind < 9) {
            return put();
        }
        if (kind < 13) {
            return delete();
        }
        if (kind < 17) {
            return txn(3);
        }
        return kind < 19 ? lease() : new Compact(someRevision());
    }

    private Command lease() {
        return switch (random.nextInt(8)) {
            case 7 -> new Disarm();
            case 6 -> new LeaseKeeper(1L + random.nextInt(2));
            case 0 -> new LeaseRevoke(leaseId(), random.nextInt(3));
            case 1 ->
                    new LeaseCheckpoint(
                            1L + random.nextInt(2),
                            some(() -> new Remaining(leaseId(), random.nextInt(40)), 3));
            default -> new LeaseGrant(leaseId(), 10 + random.nextInt(20));
        };
    }

    private long leaseId() {
        return 7L + random.nextInt(3);
    }

    Range range() {
        return new Range(
                keyRange(),
                random.nextInt(3) > 0 ? 0 : someRevision(),
                random.nextInt(3) - 1L + random.nextInt(3),
                random.nextInt(3) > 0 ? Sort.BY_KEY : new Sort(one(Order.values()), target()),
                random.nextInt(3) > 0 ? Filter.NONE : filter(),
                random.nextInt(4) == 0,
                random.nextInt(8) == 0);
    }

    /** A range of all keys that is nearly always sorted. */
    Range sortedRange() {
        Range any = range();
        Sort sort = new Sort(one(Order.values()), target());
        return new Range(
                KeyRange.ALL,
                any.revision(),
                any.limit(),
                sort,
                any.filter(),
                any.keysOnly(),
                false);
    }

    public Put put() {
        boolean ignoreValue = random.nextInt(6) == 0;
        boolean ignoreLease = random.nextInt(6) == 0;
        long lease = random.nextInt(5) == 0 && !ignoreLease ? leaseId() : 0;
        Value value = ignoreValue ? Value.EMPTY : value();
        return new Put(key(), value, lease, random.nextBoolean(), ignoreValue, ignoreLease);
    }

    DeleteRange delete() {
        return new DeleteRange(keyRange(), random.nextBoolean());
    }

    /** A transaction with at most {@code depth} levels nested in it. */
    Txn txn(int depth) {
        return new Txn(
                some(this::compare, 3),
                some(() -> operation(depth), 4),
                some(() -> operation(depth), 4));
    }

    Txn readOnlyTxn() {
        return new Txn(some(this::compare, 3), some(this::range, 4), some(this::range, 4));
    }

    private Operation operation(int depth) {
        return switch (random.nextInt(depth == 0 ? 6 : 8)) {
            case 0, 1 -> range();
            case 2, 3, 4 -> put();
            case 5 -> delete();
            default -> txn(depth - 1);
        };
    }

    public Compare compare() {
        Compare.Target target = one(Compare.Target.values());
        Relation relation = one(Relation.values());
        return switch (target) {
            case VALUE -> Compare.of(keyRange(), relation, value());
            case VERSION -> Compare.of(keyRange(), target, relation, random.nextInt(4));
            case CREATE, MOD -> Compare.of(keyRange(), target, relation, someRevision());
            case LEASE ->
                    Compare.of(keyRange(), target, relation, random.nextBoolean() ? 0 : leaseId());
        };
    }

    private KeyRange keyRange() {
        return switch (random.nextInt(6)) {
            case 0 -> KeyRange.of(key(), key());
            case 1 -> KeyRange.from(key());
            case 2 -> random.nextBoolean() ? KeyRange.ALL : KeyRange.prefix(key());
            default -> KeyRange.of(key());
        };
    }

    private Filter filter() {
        return new Filter(maybeRevision(), maybeRevision(), maybeRevision(), maybeRevision());
    }

    private long maybeRevision() {
        return random.nextBoolean() ? 0 : someRevision();
    }

    private long someRevision() {
        return revision + 1 - random.nextInt(12);
    }

    private Range.Target target() {
        return one(Range.Target.values());
    }

    private Key key() {
        return Key.of("k" + (char) ('a' + random.nextInt(6)));
    }

    private Value value() {
        String text = "v".repeat(random.nextInt(3)) + random.nextInt(3);
        return Value.of(text.endsWith("0") ? text : text + padding);
    }

    private <T> T one(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private <T> List<T> some(Supplier<? extends T> each, int below) {
        List<T> list = new ArrayList<>();
        int size = random.nextInt(below);
        for (int i = 0; i < size; i++) {
            list.add(each.get());
        }
        return list;
    }
}
