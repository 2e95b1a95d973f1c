package io.jangada.kv.internal.command;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Span;
import io.jangada.kv.Txn;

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
public final class TxnWriteSet {

    private NavigableSet<Key> puts = new TreeSet<>();
    private List<Span> deletes = new ArrayList<>();

    /** The write set of a branch; null if two of its operations collide. */
    public static @Nullable TxnWriteSet of(List<Operation> branch) {
        TxnWriteSet all = new TxnWriteSet();
        for (Operation operation : branch) {
            TxnWriteSet one = of(operation);
            if (one == null || all.collides(one)) {
                return null;
            }
            all.add(one);
        }
        return all;
    }

    private static @Nullable TxnWriteSet of(Operation operation) {
        TxnWriteSet one = new TxnWriteSet();
        switch (operation) {
            case Range ignored -> {}
            case Put put -> one.puts.add(put.key());
            case DeleteRange delete -> one.deletes.add(delete.span());
            case Txn txn -> {
                TxnWriteSet success = of(txn.success());
                TxnWriteSet failure = of(txn.failure());
                if (success == null || failure == null) {
                    return null;
                }
                one.add(success);
                one.add(failure);
            }
        }
        return one;
    }

    private boolean collides(TxnWriteSet other) {
        return shareKey(puts, other.puts) || deletesAny(other.puts) || other.deletesAny(puts);
    }

    private static boolean shareKey(NavigableSet<Key> one, NavigableSet<Key> other) {
        return one.size() < other.size()
                ? one.stream().anyMatch(other::contains)
                : other.stream().anyMatch(one::contains);
    }

    private boolean deletesAny(NavigableSet<Key> keys) {
        for (Span span : deletes) {
            Key first = keys.ceiling(span.key());
            if (first != null && span.contains(first)) {
                return true;
            }
        }
        return false;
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
            List<Span> mine = deletes;
            deletes = other.deletes;
            other.deletes = mine;
        }
        deletes.addAll(other.deletes);
    }
}
