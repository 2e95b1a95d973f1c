package io.jangada.kv.store;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Value;
import io.jangada.kv.internal.disk.KeyVersions;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.RevisionPin;
import io.jangada.kv.internal.mvcc.SizeAccounting;
import io.jangada.kv.internal.view.RevisionView;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Reads one level of a store's keys, in pages. Keys that are equal up to the first delimiter after
 * the prefix form one entry, a folder. Nothing is held between pages. Thread-safe.
 */
public final class KeyTree {
    /** The versions that one step of {@link #usage} visits. A long key counts as several. */
    private static final int STEP_VERSIONS_MAX = 4096;

    private static final int KEY_BYTES_PER_VERSION = 1024;

    private final StoreHistory history;
    private final Key prefix;
    private final Key delimiter;
    private final List<KeyInterval> visible;

    /**
     * Creates a view of the level below {@code prefix}.
     *
     * @param delimiter one byte, or empty to make every key an entry
     * @param visible sorted and disjoint; no other key has any effect on a page
     */
    public KeyTree(Store store, Key prefix, Key delimiter, List<KeyRange> visible) {
        if (delimiter.size() > 1) {
            throw new IllegalArgumentException(
                    "delimiter must have at most one byte, had " + delimiter.size());
        }
        this.history = store.history();
        this.prefix = prefix;
        this.delimiter = delimiter;
        this.visible =
                intersect(visible.stream().map(KeyInterval::of).toList(), KeyRange.prefix(prefix));
    }

    private static List<KeyInterval> intersect(List<KeyInterval> parts, KeyRange keyRange) {
        return parts.stream()
                .map(KeyInterval.of(keyRange)::intersection)
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /**
     * Lists and counts the first entries of the keys in {@code window}.
     *
     * @param revision 0 for the current one
     * @param limit the most entries; 0 for a full page
     * @param cancelled ends the page before its next entry
     * @return null if the revision is compacted or in the future
     */
    public @Nullable KeyTreePage list(
            KeyRange window, long revision, long limit, BooleanSupplier cancelled) {
        try (RevisionPin pin = revision == 0 ? history.pin() : history.pin(revision)) {
            if (pin == null) {
                return null;
            }
            KeyTreePage page = new KeyTreePage(pin.revision(), limit, cancelled);
            for (KeyInterval part : intersect(visible, window)) {
                KeyInterval rest = part;
                while (rest != null && page.next() == null) {
                    rest = listThroughFolder(history.view(pin), rest, page);
                }
            }
            return page;
        }
    }

    /**
     * Lists up to the first folder, and returns the keys after it; null if nothing is left to list.
     */
    private @Nullable KeyInterval listThroughFolder(
            RevisionView view, KeyInterval keys, KeyTreePage page) {
        for (KeyVersion live : view.live(keys, 1)) {
            Key folder = folderOf(live.key());
            KeyTreePage.Entry entry = page.entryFor(live.key(), folder);
            if (entry == null) {
                page.endBefore(folder == null ? live.key() : folder, 0);
                return null;
            }
            if (folder != null) {
                KeyInterval inside = KeyInterval.of(KeyRange.prefix(folder));
                entry.keys += count(view, inside.intersection(keys));
                Key end = inside.end();
                return end == null || !keys.reaches(end.successor())
                        ? null
                        : new KeyInterval(end, keys.end());
            }
            entry.keys = 1;
            entry.pair = KeyVersion.withValue(live, Value.EMPTY);
        }
        return null;
    }

    private static long count(RevisionView view, KeyInterval keys) {
        return view.versions().counter(view.revision()).count(keys);
    }

    /**
     * Measures up to 4,096 versions in {@code window}, without reading their values. The page's
     * last entry may continue on the next page.
     *
     * @param revision 0 for the current one
     * @param startRevision 0, or the last page's {@link KeyTreePage#nextRevision}
     * @return null if the revision is compacted or in the future
     */
    public @Nullable KeyTreePage usage(KeyRange window, long revision, long startRevision) {
        try (RevisionPin oldest = pinCompactRevision()) {
            long compacted = oldest.revision();
            long current = history.revision();
            long at = revision == 0 ? current : revision;
            if (at < Math.max(1, compacted)
                    || at > current
                    || history.histories().gapAt(at) != null) {
                return null;
            }
            UsageStep step = new UsageStep(new KeyTreePage(at, 0, () -> false));
            for (KeyInterval part : intersect(visible, window)) {
                for (KeyVersions versions : history.view(oldest).versions().in(part)) {
                    Key key = Objects.requireNonNull(versions.at(Long.MAX_VALUE)).key();
                    long from =
                            key.equals(window.key())
                                    ? Math.clamp(startRevision, compacted, at)
                                    : compacted;
                    if (!step.measure(key, versions.retainedVersions(from, at).iterator())) {
                        return step.page;
                    }
                }
            }
            return step.page;
        }
    }

    private RevisionPin pinCompactRevision() {
        while (true) {
            // Fails only if another compaction has passed this one meanwhile.
            RevisionPin pin = history.tryPin(history.compactRevision());
            if (pin != null) {
                return pin;
            }
        }
    }

    private final class UsageStep {
        final KeyTreePage page;
        private long versionsLeft = STEP_VERSIONS_MAX;

        UsageStep(KeyTreePage page) {
            this.page = page;
        }

        /** Returns false if the page has ended. */
        boolean measure(Key key, Iterator<? extends KeyVersion> versions) {
            int weight = 1 + key.size() / KEY_BYTES_PER_VERSION;
            if (versionsLeft > 0 && !versions.hasNext()) {
                versionsLeft -= weight;
                return true;
            }
            KeyTreePage.Entry entry = versionsLeft > 0 ? page.entryFor(key, folderOf(key)) : null;
            if (entry == null) {
                page.endBefore(key, 0);
                return false;
            }
            for (; versions.hasNext(); versionsLeft -= weight) {
                KeyVersion version = versions.next();
                if (versionsLeft <= 0) {
                    page.endBefore(key, version.modRevision());
                    return false;
                }
                if (versions.hasNext() || version.isTombstone()) {
                    entry.historyBytes += SizeAccounting.cost(version);
                } else {
                    entry.keys++;
                    entry.liveBytes += SizeAccounting.cost(version);
                }
            }
            return true;
        }
    }

    private @Nullable Key folderOf(Key key) {
        for (int i = prefix.size(); i < key.size() && !delimiter.isEmpty(); i++) {
            if (key.at(i) == delimiter.at(0)) {
                return Key.copyOf(key.buffer().slice(0, i + 1));
            }
        }
        return null;
    }
}
