package io.jangada.standby.follow;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.store.Pin;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.KeyText;
import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the keys of the standby and its source, one page at a time. The standby's own keys bound
 * each request, because etcd counts the whole range even for one page of it.
 */
final class StandbyVerifier {
    private static final int PAGE_KEYS_MAX = 2000;
    private static final int PAGE_BYTES_MAX = 1 << 20;

    private final FollowContext context;
    private final TaskLoop loop;
    private @Nullable CompletableFuture<Verification> running;

    StandbyVerifier(FollowContext context, TaskLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /** Any thread may call this. Callers that overlap share one comparison. */
    CompletableFuture<Verification> verify() {
        return loop.call(this::start);
    }

    private CompletableFuture<Verification> start() {
        StandbyState state = context.machine().state();
        if (!state.isStandby() || !state.hasCopy()) {
            throw StandbyException.refused(
                    state.isStandby()
                            ? "the standby has no copy of its source yet"
                            : "this cluster is not a standby");
        }
        if (context.endpoints().isEmpty()) {
            throw StandbyException.refused("this member " + FollowContext.NO_SOURCE);
        }
        if (running == null || running.isDone()) {
            Run run = new Run();
            running = run.link.serve(_ -> run.compareAll());
            CompletableFuture<?> _ = running.whenComplete((_, _) -> run.pin.close());
        }
        return running;
    }

    void fail(StandbyException why) {
        if (running != null) {
            running.completeExceptionally(why);
        }
    }

    private final class Run {
        private final SessionLink link = new SessionLink(context, loop);
        private final Pin pin = link.store().pin();
        private Key from = KeyRange.ALL.key();
        private long equalKeys;
        private String difference = "";

        CompletableFuture<Verification> compareAll() {
            return link.ask(SourceConnection::position)
                    .thenCompose(position -> {
                        if (position.revision() >= pin.revision()) {
                            return Scope.repeat(this::comparePage);
                        }
                        difference = "the source is only at revision " + position.revision();
                        return Scope.done();
                    })
                    .thenCompose(_ ->
                            difference.isEmpty()
                                    ? new MetadataVerifier(link).run(pin.revision(), equalKeys)
                                    : CompletableFuture.completedFuture(
                                            new Verification(
                                                    pin.revision(),
                                                    equalKeys,
                                                    difference,
                                                    0,
                                                    0,
                                                    0)));
        }

        private CompletableFuture<Boolean> comparePage() {
            Page page = pin.page(KeyRange.from(from), PAGE_KEYS_MAX, PAGE_BYTES_MAX, false);
            Key next = page.next();
            KeyRange keyRange = next == null ? KeyRange.from(from) : KeyRange.of(from, next);
            return link.ask(source -> source.read(keyRange, pin.revision(), page.kvs().size() + 1))
                    .thenApply(theirs -> {
                        compare(page.kvs(), theirs);
                        from = next == null ? from : next;
                        return next != null && difference.isEmpty();
                    });
        }

        private void compare(List<KeyValue> ours, List<KeyValue> theirs) {
            int at = Arrays.mismatch(ours.toArray(), theirs.toArray());
            equalKeys += at < 0 ? ours.size() : at;
            if (at == ours.size()) {
                difference = onlyIn("source", theirs.get(at));
            } else if (at == theirs.size()) {
                difference = onlyIn("standby", ours.get(at));
            } else if (at >= 0) {
                difference = describe(ours.get(at), theirs.get(at));
            }
        }
    }

    private static String onlyIn(String side, KeyValue pair) {
        return "key %s is only in the %s".formatted(KeyText.quote(pair.key()), side);
    }

    /** Values stay out of the text, since they may be secrets. */
    private static String describe(KeyValue ours, KeyValue theirs) {
        int order = ours.key().compareTo(theirs.key());
        if (order != 0) {
            return order < 0 ? onlyIn("standby", ours) : onlyIn("source", theirs);
        }
        String key = KeyText.quote(ours.key());
        return numbersOf(ours).equals(numbersOf(theirs))
                ? "key %s has different values".formatted(key)
                : "key %s has %s in the standby, and %s in the source"
                        .formatted(key, numbersOf(ours), numbersOf(theirs));
    }

    private static String numbersOf(KeyValue pair) {
        return "create revision %d, mod revision %d, version %d and lease %x"
                .formatted(pair.createRevision(), pair.modRevision(), pair.version(), pair.lease());
    }
}
