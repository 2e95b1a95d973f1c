package io.jangada.micrometer;

import static io.micrometer.core.instrument.binder.BaseUnits.BYTES;

import io.jangada.node.Node;
import io.jangada.node.Readiness;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Registers the gauges and counters that every member has. The registry reads them on its own
 * threads, and refers to the member only weakly.
 */
record MemberMeters(Node<?> member, MeterRegistry registry, Tags tags, Consumer<Meter> registered) {
    private static final String RUNNING = "jangada.running";
    private static final String ENTRIES = "entries";

    static boolean areRegistered(MeterRegistry registry, Tags tags) {
        return registry.find(RUNNING).tags(tags).meter() != null;
    }

    void register() {
        registerLeadership();
        registerStalls();
        registerLog();
        registerQueues();
        registerSnapshots();
        registerRepairs();
        registerSessions();
    }

    private void registerLeadership() {
        flag(RUNNING, "1 until the member is closed or fails", node -> node.metrics().isRunning());
        for (Standing role : Standing.values()) {
            Tags withRole = tags.and("role", role.name().toLowerCase(Locale.ROOT));
            new MemberMeters(member, registry, withRole, registered)
                    .flag(
                            "jangada.role",
                            "1 for the member's current role, 0 for the others",
                            node -> node.metrics().isRunning() && node.status().role() == role);
        }
        gauge("jangada.term", "The member's current term", node -> node.status().currentTerm());
        flag(
                "jangada.leader.known",
                "1 if the member knows a leader",
                node -> node.metrics().isRunning() && node.status().leader() != null);
        counter(
                "jangada.leader.changes",
                "Changes of the leader that the member has seen",
                node -> node.stats().leaderChanges());
    }

    private void registerStalls() {
        for (Readiness.Stage stage : Readiness.Stage.ALL) {
            Tags withStage = tags.and("stage", stage.toString().toLowerCase(Locale.ROOT));
            new MemberMeters(member, registry, withStage, registered)
                    .flag(
                            "jangada.stalled",
                            "1 while the member is not ready because the stage makes no progress",
                            node -> node.readiness().stage().equals(Optional.of(stage)));
        }
    }

    private void registerLog() {
        gauge(
                "jangada.commit.index",
                "The highest index known to be committed",
                node -> node.status().commitIndex());
        gauge(
                "jangada.apply.lag",
                ENTRIES,
                "Committed entries that are not applied yet",
                node -> applyLag(node.status()));
        gauge(
                "jangada.log.size",
                ENTRIES,
                "Entries in the log that are not compacted",
                node -> logEntries(node.status()));
        gauge(
                "jangada.wal.size",
                BYTES,
                "Disk space of the write-ahead log, without preallocated space",
                node -> node.stats().journalBytes());
        flag(
                "jangada.disk.full",
                "1 while proposals are rejected for lack of disk space",
                Node::isDiskFull);
    }

    static long applyLag(Status status) {
        return status.commitIndex() - status.lastApplied();
    }

    private static long logEntries(Status status) {
        return status.lastLogIndex() - status.firstLogIndex() + 1;
    }

    private void registerQueues() {
        gauge(
                "jangada.proposals.pending",
                "Proposals of this member that wait for their result",
                node -> node.stats().proposalsPending());
        gauge(
                "jangada.proposals.pending.size",
                BYTES,
                "Size of the pending proposals",
                node -> node.metrics().pendingProposalBytes());
        counter(
                "jangada.proposals.failed",
                "Proposals that timed out or found the queue full",
                node -> node.stats().proposalsFailed());
        gauge(
                "jangada.reads.pending",
                "Linearizable reads that wait for the leader or the apply thread",
                node -> node.metrics().pendingReads());
        gauge(
                "jangada.queries.pending",
                "Queries that wait for the apply thread or are running",
                node -> node.metrics().pendingQueries());
        gauge(
                "jangada.wal.queue.size",
                BYTES,
                "Size of the entries that wait to become durable",
                node -> node.metrics().walQueuedBytes());
        gauge(
                "jangada.inbox.size",
                "frames",
                "Frames from peers that wait for the Raft thread",
                node -> node.metrics().inboxFrames());
        counter(
                "jangada.inbox.dropped",
                "frames",
                "Frames from peers that found the inbox full",
                node -> node.stats().framesDropped());
    }

    private void registerSnapshots() {
        gauge(
                "jangada.snapshot.index",
                "The last index that the newest snapshot contains",
                node -> node.status().snapshotIndex());
        gauge(
                "jangada.snapshot.size",
                BYTES,
                "Size of the newest snapshot",
                node -> node.metrics().snapshotBytes());
        counter(
                "jangada.snapshots.written",
                "Snapshots that the member has written",
                node -> node.metrics().snapshotsWritten());
        counter(
                "jangada.snapshots.failed",
                "Snapshots in which the state machine threw",
                node -> node.metrics().snapshotFailures());
        counter(
                "jangada.snapshots.restored",
                "Snapshots from peers that the member has restored",
                node -> node.stats().snapshotsRestored());
        counter(
                "jangada.snapshots.corrupt",
                "Snapshots of this member that were found corrupt",
                node -> node.stats().snapshotsDamaged());
    }

    private void registerRepairs() {
        gauge(
                "jangada.log.damaged",
                ENTRIES,
                "Entries that are damaged and not repaired yet",
                node -> node.metrics().damagedEntries());
        counter(
                "jangada.log.damage.found",
                ENTRIES,
                "Entries that the member has found damaged",
                node -> node.metrics().damagedEntriesFound());
        counter(
                "jangada.log.repaired",
                ENTRIES,
                "Damaged entries of which the member has stored an intact copy",
                node -> node.metrics().entriesRepaired());
        flag(
                "jangada.repair.snapshot.awaited",
                "1 while the member applies nothing until a peer's snapshot repairs its state",
                node -> node.metrics().awaitsRepairSnapshot());
        counter(
                "jangada.scrub.read",
                BYTES,
                "Size of the log that scrubbing has read back",
                node -> node.metrics().scrubbedBytes());
        counter(
                "jangada.scrub.passes",
                "Complete passes of scrubbing over the log",
                node -> node.metrics().scrubPasses());
    }

    private void registerSessions() {
        gauge(
                "jangada.sessions.open",
                "Open client sessions",
                node -> node.sessionStats().sessions());
        gauge(
                "jangada.sessions.cache.size",
                BYTES,
                "Size of the cached responses",
                node -> node.sessionStats().cachedBytes());
        counter(
                "jangada.sessions.expired",
                "Sessions that ended because they were idle",
                node -> node.sessionStats().expired());
        counter(
                "jangada.sessions.evicted",
                "Sessions that ended because the table was full",
                node -> node.sessionStats().evicted());
        counter(
                "jangada.sessions.retries.answered",
                "Retries that were answered from the cache",
                node -> node.sessionStats().retriesAnswered());
        counter(
                "jangada.sessions.retries.unavailable",
                "Retries of an applied request whose response was not cached",
                node -> node.sessionStats().responsesUnavailable());
        counter(
                "jangada.sessions.codec.failures",
                "Failures of the state machine's result codec",
                node -> node.sessionStats().codecFailures());
    }

    private void flag(String name, String description, Predicate<Node<?>> value) {
        gauge(name, description, node -> value.test(node) ? 1 : 0);
    }

    private void gauge(String name, String description, ToLongFunction<Node<?>> value) {
        gauge(name, null, description, value);
    }

    private void gauge(
            String name, @Nullable String unit, String description, ToLongFunction<Node<?>> value) {
        registered.accept(
                Gauge.builder(name, member, node -> (double) value.applyAsLong(node))
                        .description(description)
                        .baseUnit(unit)
                        .tags(tags)
                        .register(registry));
    }

    private void counter(String name, String description, ToLongFunction<Node<?>> value) {
        counter(name, null, description, value);
    }

    private void counter(
            String name, @Nullable String unit, String description, ToLongFunction<Node<?>> value) {
        registered.accept(
                FunctionCounter.builder(name, member, node -> (double) value.applyAsLong(node))
                        .description(description)
                        .baseUnit(unit)
                        .tags(tags)
                        .register(registry));
    }
}
