package io.jangada.simtools.model;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import java.util.ArrayList;
import java.util.List;

/** The model of a key range: the meaning of a key and a range end in the etcd API. */
final class KeyRangeModel {
    private static final Key NO_UPPER_BOUND = Key.of("\0");

    private KeyRangeModel() {}

    static boolean contains(KeyRange keyRange, Key key) {
        if (keyRange.end().isEmpty()) {
            return key.equals(keyRange.key());
        }
        return key.compareTo(keyRange.key()) >= 0
                && (keyRange.end().equals(NO_UPPER_BOUND) || key.compareTo(keyRange.end()) < 0);
    }

    static boolean isEmpty(KeyRange keyRange) {
        return !contains(keyRange, keyRange.key());
    }

    /**
     * Whether the union of {@code granted} includes {@code wanted}. A gap can only start at the
     * first wanted key or where a granted span ends, so only those keys are tested.
     */
    static boolean cover(List<KeyRange> granted, KeyRange wanted) {
        List<Key> gapStarts = new ArrayList<>(List.of(wanted.key()));
        for (KeyRange keyRange : granted) {
            Key after = keyRange.end().isEmpty() ? keyRange.key().successor() : keyRange.end();
            if (contains(wanted, after)) {
                gapStarts.add(after);
            }
        }
        return gapStarts.stream()
                .allMatch(key -> granted.stream().anyMatch(keyRange -> contains(keyRange, key)));
    }
}
