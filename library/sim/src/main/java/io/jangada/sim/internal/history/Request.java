package io.jangada.sim.internal.history;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A client's request to the store, as recorded in a history. */
public sealed interface Request {
    /** Returns the changes that the request makes if it changes the store; empty for reads. */
    default List<KeyChange> changes() {
        return switch (this) {
            case Put put -> List.of(new KeyChange(put.key, put.value));
            case Get ignored -> List.of();
            case Delete delete -> List.of(new KeyChange(delete.key, null));
            case Txn txn ->
                    txn.then.stream().map(put -> new KeyChange(put.key, put.value)).toList();
        };
    }

    /** Returns the keys that the request reads, compares or writes. */
    default List<String> keys() {
        return switch (this) {
            case Put put -> List.of(put.key);
            case Get get -> List.of(get.key);
            case Delete delete -> List.of(delete.key);
            case Txn txn -> {
                Set<String> keys = new LinkedHashSet<>();
                txn.conditions.forEach(condition -> keys.add(condition.key()));
                txn.then.forEach(put -> keys.add(put.key));
                keys.addAll(txn.otherwise);
                yield List.copyOf(keys);
            }
        };
    }

    /** Sets one key. */
    record Put(String key, String value) implements Request {
        @Override
        public String toString() {
            return "put(" + key + ", " + value + ")";
        }
    }

    /** Reads one key. */
    record Get(String key) implements Request {
        @Override
        public String toString() {
            return "get(" + key + ")";
        }
    }

    /** Deletes one key. Deleting an absent key changes nothing and creates no revision. */
    record Delete(String key) implements Request {
        @Override
        public String toString() {
            return "delete(" + key + ")";
        }
    }

    /**
     * Puts all of {@code then} in one revision if every condition holds, and otherwise reads the
     * keys in {@code otherwise}.
     */
    record Txn(List<Condition> conditions, List<Put> then, List<String> otherwise)
            implements Request {
        /** Requires the keys of {@code then} to be distinct, as etcd does. */
        public Txn {
            conditions = List.copyOf(conditions);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
            if (then.stream().map(Put::key).distinct().count() < then.size()) {
                throw new IllegalArgumentException(
                        "a transaction must not put a key twice: " + then);
            }
        }

        @Override
        public String toString() {
            return "txn(if %s then %s else get(%s))"
                    .formatted(conditions, then, String.join(", ", otherwise));
        }
    }
}
