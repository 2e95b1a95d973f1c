package io.jangada.sim.internal.script;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Minimises a failing list by delta debugging (Zeller and Hildebrandt, 2002). */
public final class DeltaDebugger {
    private DeltaDebugger() {}

    /**
     * Returns a sublist of {@code all} that still {@code fails} and from which no single element
     * can be removed. The result is the last list for which {@code fails} returned true, or {@code
     * all} if there was none.
     */
    public static <T> List<T> minimize(List<T> all, Predicate<List<T>> fails) {
        List<T> minimal = new ArrayList<>(all);
        int parts = 2;
        while (!minimal.isEmpty()) {
            int part = Math.max(1, minimal.size() / parts);
            boolean smaller = false;
            for (int from = 0; from < minimal.size(); ) {
                List<T> rest = new ArrayList<>(minimal);
                rest.subList(from, Math.min(rest.size(), from + part)).clear();
                if (fails.test(rest)) {
                    minimal = rest;
                    smaller = true;
                } else {
                    from += part;
                }
            }
            if (!smaller && part == 1) {
                return minimal;
            }
            parts = smaller ? parts : 2 * parts;
        }
        return minimal;
    }
}
