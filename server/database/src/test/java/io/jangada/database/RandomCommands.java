package io.jangada.database;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Generates commands of every kind, with widely varying numbers and sizes, deterministically from a
 * seed.
 */
final class RandomCommands {

    private final Random random;

    RandomCommands(long seed) {
        random = new Random(seed);
    }

    Command command() {
        return switch (random.nextInt(9)) {
            case 7 -> new LeaseKeeper(number());
            case 8 -> new Disarm();
            case 0 -> put();
            case 1 -> delete();
            case 2 -> txn(3);
            case 3 -> new LeaseGrant(number(), number());
            case 4 -> new LeaseRevoke(number(), number(), number());
            case 5 ->
                    new LeaseCheckpoint(
                            number(),
                            some(() -> new LeaseCheckpoint.Remaining(number(), number())),
                            number());
            default -> new Compact(number());
        };
    }

    long number() {
        long number = random.nextLong() >>> random.nextInt(64);
        return random.nextBoolean() ? number : -number;
    }

    private Put put() {
        return new Put(
                key(),
                value(),
                number(),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextBoolean());
    }

    private DeleteRange delete() {
        return new DeleteRange(keyRange(), random.nextBoolean());
    }

    private Range range() {
        return new Range(
                keyRange(),
                number(),
                number(),
                new Range.Sort(one(Range.Order.values()), one(Range.Target.values())),
                new Range.Filter(number(), number(), number(), number()),
                random.nextBoolean(),
                random.nextBoolean());
    }

    private Compare compare() {
        Compare.Target target = one(Compare.Target.values());
        Compare.Relation relation = one(Compare.Relation.values());
        return target == Compare.Target.VALUE
                ? Compare.of(keyRange(), relation, value())
                : Compare.of(keyRange(), target, relation, number());
    }

    private Txn txn(int depth) {
        return new Txn(
                some(this::compare), some(() -> operation(depth)), some(() -> operation(depth)));
    }

    private Operation operation(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 4)) {
            case 0 -> put();
            case 1 -> delete();
            case 2 -> range();
            default -> txn(depth - 1);
        };
    }

    private KeyRange keyRange() {
        return KeyRange.of(key(), key());
    }

    private Key key() {
        return Key.copyOf(bytes());
    }

    private Value value() {
        return Value.copyOf(bytes());
    }

    private ByteBuffer bytes() {
        byte[] bytes = new byte[random.nextInt(10) == 0 ? 600 : random.nextInt(6)];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private <T> T one(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private <T> List<T> some(Supplier<? extends T> each) {
        List<T> list = new ArrayList<>();
        int size = random.nextInt(3);
        for (int i = 0; i < size; i++) {
            list.add(each.get());
        }
        return list;
    }
}
