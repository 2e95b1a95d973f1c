package io.jangada.sim.internal.model;

import io.jangada.kv.Key;
import io.jangada.kv.Span;

import java.util.ArrayList;
import java.util.List;

/** The model of a key range: the meaning of a key and a range end in the etcd API. */
final class SpanModel {
    private static final Key NO_UPPER_BOUND = Key.of("\0");

    private SpanModel() {}

    static boolean contains(Span span, Key key) {
        if (span.end().isEmpty()) {
            return key.equals(span.key());
        }
        return key.compareTo(span.key()) >= 0
                && (span.end().equals(NO_UPPER_BOUND) || key.compareTo(span.end()) < 0);
    }

    static boolean isEmpty(Span span) {
        return !contains(span, span.key());
    }

    /**
     * Whether the union of {@code granted} includes {@code wanted}. A gap can only start at the
     * first wanted key or where a granted span ends, so only those keys are tested.
     */
    static boolean cover(List<Span> granted, Span wanted) {
        List<Key> gapStarts = new ArrayList<>(List.of(wanted.key()));
        for (Span span : granted) {
            Key after = span.end().isEmpty() ? span.key().successor() : span.end();
            if (contains(wanted, after)) {
                gapStarts.add(after);
            }
        }
        return gapStarts.stream()
                .allMatch(key -> granted.stream().anyMatch(span -> contains(span, key)));
    }
}
