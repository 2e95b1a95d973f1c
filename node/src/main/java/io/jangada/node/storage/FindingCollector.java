package io.jangada.node.storage;

import java.util.ArrayList;
import java.util.List;

/** Collects the findings of one pass over a directory, in the order of their discovery. */
final class FindingCollector {
    private final List<Finding> all = new ArrayList<>();

    void add(Finding.Effect effect, String what) {
        all.add(new Finding(effect, what));
    }

    List<Finding> all() {
        return List.copyOf(all);
    }

    /** One line per finding, for the operator. */
    List<String> lines() {
        return all.stream().map(Finding::what).toList();
    }

    void addAll(FindingCollector others) {
        all.addAll(others.all);
    }
}
