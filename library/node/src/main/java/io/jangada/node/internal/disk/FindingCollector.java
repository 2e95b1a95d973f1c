package io.jangada.node.internal.disk;

import io.jangada.node.storage.Finding;

import java.util.ArrayList;
import java.util.List;

/** Collects the findings of one pass over a directory, in the order of their discovery. */
public final class FindingCollector {
    private final List<Finding> all = new ArrayList<>();

    public void add(Finding.Effect effect, String what) {
        all.add(new Finding(effect, what));
    }

    public List<Finding> all() {
        return List.copyOf(all);
    }

    /** One line per finding, for the operator. */
    public List<String> lines() {
        return all.stream().map(Finding::what).toList();
    }

    public void addAll(FindingCollector others) {
        all.addAll(others.all);
    }
}
