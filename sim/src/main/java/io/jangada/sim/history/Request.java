package io.jangada.sim.history;

import java.util.List;
import java.util.stream.Stream;

/** A client's request to the store, as recorded in a history. */
public sealed interface Request {
    /** Returns the changes that the request makes if it changes the store; empty for reads. */
    List<KeyChange> changes();

    /** Returns the keys that the request reads, compares or writes. */
    List<String> keys();

    /** Sets one key. */
    record Put(String key, String value) implements Request {
        @Override
        public List<KeyChange> changes() {
            return List.of(new KeyChange(key, value));
        }

        @Override
        public List<String> keys() {
            return List.of(key);
        }

        @Override
        public String toString() {
            return "put(" + key + ", " + value + ")";
        }
    }

    /** Reads one key. */
    record Get(String key) implements Request {
        @Override
        public List<KeyChange> changes() {
            return List.of();
        }

        @Override
        public List<String> keys() {
            return List.of(key);
        }

        @Override
        public String toString() {
            return "get(" + key + ")";
        }
    }

    /** Deletes one key. Deleting an absent key changes nothing and creates no revision. */
    record Delete(String key) implements Request {
        @Override
        public List<KeyChange> changes() {
            return List.of(new KeyChange(key, null));
        }

        @Override
        public List<String> keys() {
            return List.of(key);
        }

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
        public List<KeyChange> changes() {
            return then.stream().map(put -> new KeyChange(put.key, put.value)).toList();
        }

        @Override
        public List<String> keys() {
            return Stream.of(
                            conditions.stream().map(Condition::key),
                            then.stream().map(Put::key),
                            otherwise.stream())
                    .flatMap(keys -> keys)
                    .distinct()
                    .toList();
        }

        @Override
        public String toString() {
            return "txn(if %s then %s else get(%s))"
                    .formatted(conditions, then, String.join(", ", otherwise));
        }
    }
}
