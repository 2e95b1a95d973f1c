package io.jangada.simtools.storage;

import java.util.List;

/** A scoreboard row that runs each of its scenarios with the same seeds. */
public abstract class SeededRow extends ScoreboardRow {
    private final List<Part> parts;

    protected SeededRow(int number, String title, int seeds, List<SeededPart> scenarios) {
        super(number, title);
        parts = scenarios.stream().flatMap(each -> forEachSeed(seeds, each).stream()).toList();
    }

    @Override
    public final List<Part> parts() {
        return parts;
    }
}
