package io.jangada.cli.pairs;

import com.google.protobuf.ByteString;

import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;

/** Walks through two sources side by side. It holds one pair of each. */
public final class PairMerge {
    private static final Comparator<KeyValue> MISSING_LAST =
            Comparator.nullsLast(
                    Comparator.comparing(
                            KeyValue::key, ByteString.unsignedLexicographicalComparator()));

    /** Receives each key once, in key order. */
    public interface Visitor {
        /** A pair is null if its source lacks the key. */
        void visit(@Nullable KeyValue first, @Nullable KeyValue second);
    }

    private PairMerge() {}

    public static void run(PairSource first, PairSource second, Visitor visitor)
            throws InterruptedException {
        KeyValue one = first.next();
        KeyValue other = second.next();
        while (one != null || other != null) {
            int order = MISSING_LAST.compare(one, other);
            visitor.visit(order <= 0 ? one : null, order >= 0 ? other : null);
            one = order <= 0 ? first.next() : one;
            other = order >= 0 ? second.next() : other;
        }
    }
}
