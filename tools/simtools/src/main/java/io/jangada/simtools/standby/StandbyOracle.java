package io.jangada.simtools.standby;

import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.History;
import io.jangada.kv.Lease;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.Store;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.standby.SourceStore.Metadata;
import io.jangada.standby.state.Promotion;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Compares the members of the standby with the original source: SB1, SB2, SB4, SB7 and SB8. */
final class StandbyOracle {
    private final Cluster<?> cluster;
    private final SimSource source;
    private final SourceStore original;

    /** For each planned promotion that was not refused, the source's last change before it. */
    private final List<Integer> plannedAtChanges = new ArrayList<>();

    /** The most pieces of each transfer, by its ID. */
    private final Map<Long, Integer> transfers = new TreeMap<>();

    boolean isClaimed;
    boolean hasCopy;
    boolean isPromoted;

    StandbyOracle(Cluster<?> cluster, SimSource source) {
        this.cluster = cluster;
        this.source = source;
        this.original = source.original;
    }

    void require(boolean condition, String rule, String otherwise, Object... values) {
        if (!condition) {
            cluster.report(
                    rule, String.format(Locale.ROOT, "%s %s", otherwise, Arrays.toString(values)));
        }
    }

    /** Returns what to run if the promotion is refused. */
    Runnable onPromotionPlanned() {
        Integer change = original.metadata.size() - 1;
        plannedAtChanges.add(change);
        return () -> plannedAtChanges.remove(/* element */ change);
    }

    void checkState(StandbyMachine machine) {
        StandbyState state = machine.state();
        isClaimed |= state.isStandby();
        hasCopy |= state.hasCopy();
        transfers.merge(state.transfer().id(), state.transfer().pieces(), Math::max);
        require(
                state.phase() != Phase.STOPPED || source.isReplaced(),
                "SB2",
                "the standby has stopped following its own source",
                state.stopReason());
        if (state.hasCopy()) {
            Store store = machine.store();
            require(
                    store.compactRevision() <= Math.max(1, original.store.compactRevision()),
                    "SB1",
                    "the standby has compacted ahead of the source",
                    store.compactRevision());
            AuthStore.State auth = Metadata.of(store, machine.auth()).auth();
            require(
                    original.metadata.reversed().stream()
                            .anyMatch(past -> past.auth().equals(auth)),
                    "SB2",
                    "the original source never had these users",
                    auth);
            if (state.isStandby()) {
                checkPermissions(store.revision(), auth);
            }
        }
    }

    /** The source has allowed all that the standby allows, at its revision or later. */
    private void checkPermissions(long revision, AuthStore.State auth) {
        require(
                original.metadata.reversed().stream()
                        .takeWhile(past -> past.revision() >= revision)
                        .anyMatch(past -> allowsAllOf(past.auth(), auth)),
                "SB8",
                "the standby shows a revision under older permissions than the source had for it",
                revision,
                auth);
    }

    /** Checks a member that has just turned authentication off, other than by a copy. */
    void checkOpened(StandbyMachine machine) {
        Metadata held = Metadata.of(machine.store(), machine.auth());
        require(
                original.metadata.stream()
                        .anyMatch(past ->
                                past.revision() <= held.revision()
                                        && past.auth().equals(held.auth())),
                "SB8",
                "the standby has turned authentication off at an earlier revision than the source",
                held);
    }

    private static boolean allowsAllOf(AuthStore.State wider, AuthStore.State auth) {
        return !wider.enabled() || (auth.enabled() && grantsOf(wider).containsAll(grantsOf(auth)));
    }

    private static List<String> grantsOf(AuthStore.State auth) {
        List<String> grants = new ArrayList<>();
        auth.users()
                .forEach((name, user) -> {
                    grants.add(name);
                    for (String role : user.roles()) {
                        auth.permissions()
                                .getOrDefault(role, List.of())
                                .forEach(permission -> grants.add(name + " " + permission));
                    }
                });
        return grants;
    }

    /** Checks the keys, and the events after {@code checkedRevision}. */
    void checkHistory(Store store, long checkedRevision) {
        checkKeys(store, store.revision());
        long first = Math.max(checkedRevision, store.compactRevision()) + 1;
        for (long revision = first; revision <= store.revision(); revision++) {
            var events = SourceStore.eventsOf(store, revision);
            require(
                    events.equals(original.eventsAt(revision)),
                    "SB1",
                    "the events of a revision differ from the source's",
                    revision,
                    events,
                    original.eventsAt(revision));
        }
    }

    private void checkKeys(Store store, long revision) {
        require(
                SourceStore.keysOf(store).equals(original.keysAt(revision)),
                "SB1",
                "the keys differ from those of the original source at revision",
                revision);
    }

    /** Checks a member that has just applied the promotion. */
    void checkPromotion(StandbyMachine machine) {
        Store store = machine.store();
        Promotion promotion = machine.state().promotion();
        checkKeys(store, promotion.lastRevision());
        for (Lease lease : store.leases()) {
            require(lease.remaining() == lease.ttl(), "SB4", "a lease lacks its whole TTL", lease);
        }
        History fork = store.histories().current();
        require(
                fork != null
                        && fork.cause() == History.Cause.PROMOTED
                        && fork.forkRevision() == promotion.lastRevision()
                        && store.revision() > original.store.revision(),
                "SB5",
                "a promotion has not forked above the source's revisions",
                store.revision(),
                store.histories());
        if (!isPromoted) {
            isPromoted = true;
            cluster.count(promotion.isForced() ? "forced promotion" : "planned promotion");
            if (!promotion.isForced()) {
                checkNothingLost(promotion.lastRevision(), Metadata.of(store, machine.auth()));
            }
        }
    }

    /**
     * etcd's alarm does not stop changes of users, so any state of them since the request will do.
     */
    private void checkNothingLost(long lastRevision, Metadata held) {
        if (plannedAtChanges.isEmpty()) {
            cluster.report("SB4", "a promotion that was refused has taken effect");
            return;
        }
        List<Metadata> since =
                original.metadata.subList(plannedAtChanges.getFirst(), original.metadata.size());
        Metadata last = since.getLast();
        require(
                lastRevision >= since.getFirst().revision()
                        && since.stream().anyMatch(past -> past.auth().equals(held.auth())),
                "SB4",
                "a planned promotion lacks what the source had before the request",
                lastRevision,
                held,
                last);
        require(
                source.wasDisarmed
                        || (!original.fences.isEmpty()
                                && lastRevision == last.revision()
                                && held.leaseTtls().equals(last.leaseTtls())),
                "SB4",
                "a planned promotion differs from the source, or has left it open",
                original.fences,
                lastRevision,
                held,
                last);
    }

    boolean hasPieces(MirrorRecords records) {
        return transfers.entrySet().stream()
                .anyMatch(transfer ->
                        IntStream.range(0, transfer.getValue())
                                .anyMatch(number -> hasPiece(records, transfer.getKey(), number)));
    }

    private static boolean hasPiece(MirrorRecords records, long transfer, int number) {
        try {
            records.readPiece(transfer, number);
            return true;
        } catch (EngineException missing) {
            return false;
        }
    }
}
