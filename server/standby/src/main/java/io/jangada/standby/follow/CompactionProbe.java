package io.jangada.standby.follow;

import io.jangada.kv.KeyRange;
import io.jangada.standby.source.StandbyException;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Finds out what the source has compacted, which no call of etcd tells directly. */
final class CompactionProbe {
    /** One key, which need not exist. */
    static final KeyRange ANY_KEY = KeyRange.of(KeyRange.ALL.key());

    private CompactionProbe() {}

    /** Yields no count if the revision is compacted. */
    static CompletableFuture<OptionalLong> countIfKept(
            SessionLink link, KeyRange keyRange, long revision) {
        return link.ask(source -> source.count(keyRange, revision))
                .handle((count, thrown) -> {
                    if (thrown == null) {
                        return OptionalLong.of(count);
                    }
                    StandbyException failure = StandbyException.of(thrown);
                    if (failure.kind() != StandbyException.Kind.COMPACTED) {
                        throw failure;
                    }
                    return OptionalLong.empty();
                });
    }

    /** Yields the source's compact revision if that is above {@code known}, or else that. */
    static CompletableFuture<Long> compactRevision(SessionLink link, long known) {
        long probed = Math.max(1, known);
        return countIfKept(link, ANY_KEY, probed)
                .thenCompose(count ->
                        count.isPresent()
                                ? CompletableFuture.completedFuture(known)
                                : link.ask(source -> source.compactRevisionAbove(probed)));
    }
}
