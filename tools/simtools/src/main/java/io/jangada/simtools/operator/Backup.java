package io.jangada.simtools.operator;

import io.jangada.database.Database;
import io.jangada.database.RevisionLowering;
import io.jangada.database.StoreImage;
import io.jangada.kv.Fork;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;
import io.jangada.node.Image;
import io.jangada.simtools.backup.StoreBytes;

import java.util.Comparator;
import java.util.List;

/**
 * A saved store, and what its member served when it was taken.
 *
 * @param digest stands for the file's hash, from which a restore derives its IDs
 */
record Backup(
        StoreBytes store, long digest, long revision, List<KeyValue> keys, Histories histories) {
    static Backup of(SimServer process, long digest) {
        Result.RangeResult all = (Result.RangeResult) process.store().range(Range.of(KeyRange.ALL));
        process.cluster.fleet.memory.observe(all.revision(), all.kvs());
        try (StoreImage image = process.database.snapshot()) {
            return new Backup(
                    StoreBytes.of(image),
                    digest,
                    all.revision(),
                    all.kvs(),
                    process.store().histories());
        }
    }

    boolean isLifted() {
        return revision > Fork.SHORT_REVISION_MAX;
    }

    /** What {@code --lower-revisions} restores. Checks FK3 and FK8. */
    Backup lowered(Fleet fleet) {
        RevisionLowering lowering =
                new RevisionLowering(Image.of(store.bytes()), histories, digest | 1);
        Database loaded;
        try (Image image = lowering.apply(Image.of(store.bytes()))) {
            loaded = StoreBytes.of(image).restoreInto(new Database());
        }
        StoreBytes bytes;
        try (StoreImage image = loaded.snapshot()) {
            bytes = StoreBytes.of(image);
        }
        Result.RangeResult all = (Result.RangeResult) loaded.store().range(Range.of(KeyRange.ALL));
        Backup lowered =
                new Backup(bytes, ~digest, all.revision(), all.kvs(), loaded.store().histories());
        fleet.require(
                lowered.valuesByAge().equals(valuesByAge()),
                "FK3",
                () -> "%s are lowered to %s".formatted(keys, all.kvs()));
        fleet.require(!lowered.isLifted(), "FK8", () -> "lowered to " + all.revision());
        return lowered;
    }

    private List<Value> valuesByAge() {
        return keys.stream()
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .map(KeyValue::value)
                .toList();
    }

    /** Checks FK3 on a restored store, before any client has used it. */
    void checkRestored(Store restored, Fleet fleet) {
        Result past = restored.range(Range.of(KeyRange.ALL).at(revision));
        fleet.require(
                past instanceof Result.RangeResult found && found.kvs().equals(keys),
                "FK3",
                () -> "revision %d had %s, but is restored as %s".formatted(revision, keys, past));
        List<History> line = restored.histories().all();
        fleet.require(
                line.size() == histories.all().size() + 1
                        && line.subList(0, line.size() - 1).equals(histories.all())
                        && line.getLast().forkRevision() == revision,
                "FK3",
                () ->
                        "a backup of %s at revision %d is restored as %s"
                                .formatted(histories, revision, line));
    }
}
