package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The keys that one branch of a transaction may put and the ranges that it may delete, used to
 * reject duplicate keys.
 *
 * <p>A key may have only one version per revision, so two operations of a branch collide if both
 * put a key or one puts a key that the other deletes. Two deletes do not collide, as the second
 * finds nothing. Neither do the two branches of a nested transaction, as only one of them runs.
 */
final class TxnWriteSet {

    private NavigableSet<Key> puts = new TreeSet<>();
    private List<KeyRange> deletes = new ArrayList<>();

    /** Whether two operations of a branch collide. */
    public static boolean hasCollision(List<Operation> branch) {
        boolean single = branch.size() == 1 && !(branch.getFirst() instanceof Txn);
        return !single && of(branch) == null;
    }

    /** The write set of a branch; null if two of its operations collide. */
    private static @Nullable TxnWriteSet of(List<Operation> branch) {
        TxnWriteSet all = new TxnWriteSet();
        for (Operation operation : branch) {
            if (!all.tryAdd(operation)) {
                return null;
            }
        }
        return all;
    }

    private boolean tryAdd(Operation operation) {
        return switch (operation) {
            case Range ignored -> true;
            case Put put -> !isDeleted(put.key()) && puts.add(put.key());
            case DeleteRange delete ->
                    !containsAny(delete.keyRange(), puts) && deletes.add(delete.keyRange());
            case Txn txn -> tryAddEither(of(txn.success()), of(txn.failure()));
        };
    }

    private boolean tryAddEither(@Nullable TxnWriteSet success, @Nullable TxnWriteSet failure) {
        if (success == null || failure == null || collides(success) || collides(failure)) {
            return false;
        }
        add(success);
        add(failure);
        return true;
    }

    private boolean collides(TxnWriteSet other) {
        return shareKey(puts, other.puts) || deletesAny(other.puts) || other.deletesAny(puts);
    }

    private static boolean shareKey(NavigableSet<Key> one, NavigableSet<Key> other) {
        return one.size() < other.size()
                ? one.stream().anyMatch(other::contains)
                : other.stream().anyMatch(one::contains);
    }

    private boolean isDeleted(Key key) {
        return !deletes.isEmpty() && deletes.stream().anyMatch(keyRange -> keyRange.contains(key));
    }

    private boolean deletesAny(NavigableSet<Key> keys) {
        return deletes.stream().anyMatch(keyRange -> containsAny(keyRange, keys));
    }

    private static boolean containsAny(KeyRange keyRange, NavigableSet<Key> keys) {
        Key first = keys.ceiling(keyRange.key());
        return first != null && keyRange.contains(first);
    }

    /** Merges the smaller set into the larger, so that deep nesting stays cheap. */
    private void add(TxnWriteSet other) {
        if (puts.size() < other.puts.size()) {
            NavigableSet<Key> mine = puts;
            puts = other.puts;
            other.puts = mine;
        }
        puts.addAll(other.puts);
        if (deletes.size() < other.deletes.size()) {
            List<KeyRange> mine = deletes;
            deletes = other.deletes;
            other.deletes = mine;
        }
        deletes.addAll(other.deletes);
    }
}
