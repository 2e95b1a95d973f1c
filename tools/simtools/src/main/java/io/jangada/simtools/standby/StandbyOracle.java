package io.jangada.simtools.standby;

import io.jangada.database.internal.engine.MirrorRecords;
import io.jangada.kv.History;
import io.jangada.kv.Lease;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.Store;
import io.jangada.node.ClusterVersion;
import io.jangada.raft.Bytes;
import io.jangada.simtools.operator.ResumedWatch;
import io.jangada.standby.state.Promotion;
import io.jangada.standby.state.StandbyCodec;
import io.jangada.standby.state.StandbyCommand;
import io.jangada.standby.state.StandbyMachine;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Compares the members of the standby with the original source after each command: SB1 to SB8, MG7
 * and MG9.
 */
final class StandbyOracle {
    private final StandbyLoad load;
    private final SimSource source;
    private final SourceStore original;

    /** For each request of a promotion, the source's last change before it. */
    private final IdentityHashMap<CompletableFuture<Void>, Integer> requestedAtChanges =
            new IdentityHashMap<>();

    /** The most pieces of each transfer, by its ID. */
    private final Map<Long, Integer> transfers = new TreeMap<>();

    /** A restart, a copy and a Raft snapshot each bring a store that is not checked yet. */
    private final Map<Store, Long> checkedRevisions = new HashMap<>();

    private long countedIndex;
    private boolean mayJumpByClock;
    boolean isClaimed;
    boolean hasCopy;
    boolean isPromoted;
    long promotedNanos;

    /** Whether the promotion was planned, and its fence has held until then. */
    boolean hasLostNothing;

    StandbyOracle(StandbyLoad load) {
        this.load = load;
        this.source = load.source;
        this.original = source.original;
    }

    void onRequested(StandbyMember leader, CompletableFuture<Void> promotion) {
        mayJumpByClock |= leader.clusterVersion() < ClusterVersion.LATEST;
        requestedAtChanges.put(promotion, original.history.size() - 1);
    }

    Result apply(StandbyMember member, long index, Bytes command) {
        StandbyMachine machine = member.machine;
        StandbyState before = machine.state();
        Store storeBefore = machine.store();
        long revisionBefore = storeBefore.revision();
        boolean wasRestricted = machine.auth().enabled();
        ResumedWatch watch =
                before.isStandby()
                                && StandbyCodec.matches(command)
                                && StandbyCodec.decode(command).command()
                                        instanceof StandbyCommand.TakeOver
                        ? new ResumedWatch(machine::store, revisionBefore + 1)
                        : null;
        Result result = member.applyWithBackup(index, command);
        boolean isCancelled = watch != null && watch.end().isCompacted();
        StandbyState after = machine.state();
        boolean hasAdvanced = machine.store().revision() != revisionBefore;
        if (before.phase() == Phase.PROMOTED) {
            load.require(
                    !StandbyCodec.matches(command)
                            || (after.phase() == Phase.PROMOTED
                                    && !after.isReadOnly()
                                    && !hasAdvanced),
                    "SB6",
                    "the standby's command at index %d has changed a promoted store",
                    index);
        } else if (after.phase() == Phase.PROMOTED) {
            checkPromotion(member);
            load.require(!isCancelled, "SB5", "the promotion cancels a watcher that had seen all");
        } else {
            if (hasAdvanced && before.transfer().pieces() > 0 && index > countedIndex) {
                countedIndex = index;
                String copy = before.hasCopy() ? "second copy" : "first copy";
                load.count(before.transfer().isCopy() ? copy : "staged revision");
            }
            checkState(after);
            if (after.hasCopy()) {
                checkHistory(machine.store());
                checkUsers(member, wasRestricted && machine.store().equals(storeBefore));
            }
        }
        return result;
    }

    private void checkState(StandbyState state) {
        isClaimed |= state.isStandby();
        hasCopy |= state.hasCopy();
        transfers.merge(state.transfer().id(), state.transfer().pieces(), Math::max);
        load.require(
                state.phase() != Phase.STOPPED || source.isReplaced(),
                "SB2",
                "the standby has stopped following its own source: %s",
                state.stopReason());
    }

    /**
     * @param wasRestricted whether authentication was on in this store before the command
     */
    private void checkUsers(StandbyMember member, boolean wasRestricted) {
        long revision = member.machine.store().revision();
        AuthStore.State auth = Contents.usersOf(member.database);
        load.require(
                hasHad(past -> past.auth().equals(auth)),
                "SB2",
                "the original source never had the users %s",
                auth);
        load.require(
                hasHad(past -> past.revision() >= revision && allowsAllOf(past.auth(), auth)),
                "SB8",
                "the standby shows revision %d under older permissions than the source had: %s",
                revision,
                auth);
        load.require(
                !wasRestricted
                        || auth.enabled()
                        || hasHad(past -> past.revision() <= revision && past.auth().equals(auth)),
                "SB8",
                "the standby has turned authentication off at revision %d, before the source",
                revision);
    }

    private boolean hasHad(Predicate<Contents> condition) {
        return original.history.reversed().stream().anyMatch(condition);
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

    /** Checks the keys, and the events that are new. */
    private void checkHistory(Store store) {
        load.require(
                store.compactRevision() <= Math.max(1, original.store().compactRevision()),
                "SB1",
                "the standby has compacted at revision %d, ahead of the source",
                store.compactRevision());
        long checked = checkedRevisions.getOrDefault(store, 0L);
        checkedRevisions.put(store, store.revision());
        if (store.revision() != checked) {
            checkKeys(store, store.revision());
        }
        long first = Math.max(checked, store.compactRevision()) + 1;
        for (long revision = first; revision <= store.revision(); revision++) {
            var events = Contents.eventsOf(store, revision);
            load.require(
                    events.equals(original.eventsAt(revision)),
                    "SB1",
                    "revision %d has the events %s, but at the source %s",
                    revision,
                    events,
                    original.eventsAt(revision));
        }
    }

    private void checkKeys(Store store, long revision) {
        load.require(
                Contents.keysOf(store).equals(original.keysAt(revision)),
                "SB1",
                "the keys differ from those of the original source at revision %d",
                revision);
    }

    /** Checks a member that has just applied the promotion. */
    private void checkPromotion(StandbyMember member) {
        Store store = member.machine.store();
        Promotion promotion = member.machine.state().promotion();
        checkKeys(store, promotion.lastRevision());
        for (Lease lease : store.leases()) {
            load.require(lease.remaining() == lease.ttl(), "SB4", "%s lacks its whole TTL", lease);
        }
        History fork = store.histories().current();
        load.require(
                fork != null
                        && fork.cause() == History.Cause.PROMOTED
                        && fork.forkRevision() == promotion.lastRevision()
                        && store.revision() > original.store().revision(),
                "SB5",
                "a promotion has not forked above the source's revisions: %s",
                store.histories());
        if (!isPromoted) {
            isPromoted = true;
            promotedNanos = load.world.now();
            hasLostNothing = !promotion.isForced() && !source.wasDisarmed;
            load.count(promotion.isForced() ? "forced promotion" : "planned promotion");
            if (!promotion.isForced()) {
                checkNothingLost(promotion.lastRevision(), Contents.of(member.database));
            }
        }
    }

    /**
     * etcd's alarm does not stop changes of users, so any state of them since the request will do.
     */
    private void checkNothingLost(long lastRevision, Contents held) {
        if (load.requests.isEmpty()) {
            load.world.report("SB4", "a promotion that was refused or cancelled has taken effect");
            return;
        }
        load.require(
                mayJumpByClock || held.revision() < Integer.MAX_VALUE,
                "MG7",
                "a planned promotion continues at revision %d",
                held.revision());
        load.require(
                source.wasDisarmed || !source.wouldOpen(),
                "MG9",
                "a planned promotion has opened the source's authentication");
        int first = requestedAtChanges.getOrDefault(load.requests.getFirst().response(), 0);
        List<Contents> since = original.history.subList(first, original.history.size());
        Contents last = since.getLast();
        load.require(
                lastRevision >= since.getFirst().revision()
                        && since.stream().anyMatch(past -> past.auth().equals(held.auth())),
                "SB4",
                "a planned promotion has %s, but before the request the source had %s",
                held,
                since.getFirst());
        load.require(
                source.wasDisarmed
                        || (!original.fences.isEmpty()
                                && lastRevision == last.revision()
                                && held.leaseTtls().equals(last.leaseTtls())),
                "SB4",
                "a planned promotion has %s, but the source has the fences %s and %s",
                held,
                original.fences,
                last);
    }

    boolean hasPieces(StandbyMember member) {
        // The deletion of a piece may be in a commit that the store still holds back.
        member.machine.store().writeCommits();
        MirrorRecords records = member.database.requireMirror();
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
