package io.jangada.standby.follow;

import io.jangada.standby.state.StandbyCommand.LeaseTtl;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Asks the source for the TTLs of leases, which it tells only one at a time. */
final class LeaseLookup {
    private static final int IN_FLIGHT_MAX = 64;

    private LeaseLookup() {}

    static CompletableFuture<List<LeaseTtl>> ttlsOf(SessionLink link, Collection<Long> ids) {
        List<LeaseTtl> found = new ArrayList<>();
        Iterator<Long> unasked = List.copyOf(ids).iterator();
        return Scope.repeat(
                        () -> {
                            List<CompletableFuture<Boolean>> calls = new ArrayList<>();
                            while (unasked.hasNext() && calls.size() < IN_FLIGHT_MAX) {
                                long id = unasked.next();
                                calls.add(
                                        link.ask(source -> source.leaseTtl(id))
                                                .thenApply(
                                                        ttl -> found.add(new LeaseTtl(id, ttl))));
                            }
                            return CompletableFuture.allOf(
                                            calls.toArray(CompletableFuture<?>[]::new))
                                    .thenApply(_ -> unasked.hasNext());
                        })
                .thenApply(_ -> found);
    }
}
