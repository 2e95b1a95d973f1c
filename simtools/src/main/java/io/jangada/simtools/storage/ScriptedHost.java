package io.jangada.simtools.storage;

import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Transport;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.observe.Observer;
import io.jangada.node.internal.runtime.Chance;
import io.jangada.node.internal.storage.Lane;
import io.jangada.node.internal.storage.Opening;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Payload;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.InvariantOracle;
import io.jangada.sim.internal.cluster.Handshakes;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.StoredRecord;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** One machine of a {@link ThreeMemberCluster}: its disk, and its member while that is running. */
final class ScriptedHost {
    private static final Settings CORE = Settings.of(30, 150);
    private static final ScrubPolicy SCRUB = new ScrubPolicy(Duration.ofMillis(100), 64 << 20);

    /** Snapshots are taken only on request, and the log before them is not kept. */
    private static final SnapshotPolicy SNAPSHOTS =
            new SnapshotPolicy(
                    1 << 30,
                    1 << 20,
                    Duration.ofHours(1).toNanos(),
                    0,
                    0,
                    64 << 20,
                    Duration.ofMillis(150).toNanos());

    private static final long READ_RETRY_NANOS = Duration.ofMillis(300).toNanos();
    private static final List<Lane> LANES = List.of(Lane.values());

    final ServerId id;
    final SimDisk disk;

    /** After a power cut by this timer, the member restarts at once. */
    final PowerCutTimer power = new PowerCutTimer(this::nextFault);

    /** Whether the network drops all frames from and to this host. */
    boolean isolated;

    /** Why the member stopped itself or refused to start; null if it has done neither. */
    @Nullable String stopReason;

    /** How often it has discarded a damaged entry as the leader. */
    int discards;

    private final ThreeMemberCluster cluster;
    private final InvariantOracle oracle;
    private final Choice choice;
    private @Nullable Member<Integer> member;
    private CommandListMachine machine;
    private @Nullable CompletableFuture<ReadOutcome> read;
    private long readIssuedNanos;
    private final ArrayDeque<SimDisk.Fault> logWriteFaults = new ArrayDeque<>();

    ScriptedHost(ThreeMemberCluster cluster, ServerId id, InvariantOracle oracle, Choice choice) {
        this.cluster = cluster;
        this.id = id;
        this.oracle = oracle;
        this.choice = choice;
        this.machine = new CommandListMachine(oracle, id);
        this.disk = new SimDisk(power, SimDisk.Later.AT_ONCE, choice);
    }

    private SimDisk.Fault nextFault(SimDisk.Kind kind, String file) {
        boolean writesLog =
                kind == SimDisk.Kind.WRITE && file.startsWith(StoredRecord.SEGMENT_PREFIX);
        return writesLog && !logWriteFaults.isEmpty()
                ? logWriteFaults.remove()
                : SimDisk.Fault.NONE;
    }

    /** Injects these faults into the next writes to the log, one each. */
    void failLogWrites(List<SimDisk.Fault> faults) {
        logWriteFaults.addAll(faults);
    }

    boolean isUp() {
        return member != null;
    }

    boolean isLeader() {
        return member != null && member.status().role() == Standing.LEADER;
    }

    Member<Integer> member() {
        if (member == null) {
            throw new CaseFailure("I23", id + " is not running: " + stopReason);
        }
        return member;
    }

    /** Returns the commands that the latest process has applied. */
    List<String> applied() {
        return machine.commands();
    }

    /** Starts the member unless it is running. It stays down if recovery refuses the disk. */
    void start() {
        if (member != null) {
            return;
        }
        stopReason = null;
        try {
            switch (open(disk)) {
                case Opening.Recovered storage -> run(storage);
                case Opening.Refused(String reason) -> {
                    stopReason = reason;
                    disk.killed();
                }
            }
        } catch (PowerCutTimer.PowerCut cut) {
            powerCut();
            start();
        }
    }

    /** Returns what a start would find after a power cut now. The disk does not change. */
    Opening.Recovered inspect() {
        return switch (open(disk.worst())) {
            case Opening.Recovered storage -> storage;
            case Opening.Refused(String reason) ->
                    throw new CaseFailure("I21", id + " would refuse to start: " + reason);
        };
    }

    private Opening open(SimDisk opened) {
        return Recovery.open(
                opened, Identity.expected(7, id, id.value(), "three"), false, cluster.limits);
    }

    private void run(Opening.Recovered storage) {
        oracle.recovered(
                id, storage.hardState(), storage.prevTerm(), storage.log(), storage.suspectFrom());
        machine = new CommandListMachine(oracle, id);
        Member<Integer> started =
                new Member<>(
                        Config.of(id, ThreeMemberCluster.MEMBERS, CORE)
                                .withFlightRecorder(0)
                                .withSnapshots(SNAPSHOTS),
                        storage,
                        Handshakes.unusedGuard(storage.identity()),
                        machine,
                        new QueueTransport(),
                        cluster::now,
                        new SeededRandomSource(),
                        (reason, failure) -> stopReason = reason,
                        Member.Wakes.NONE,
                        new Member.Instruments(
                                Member.Instruments.NONE.probes(), new OracleObserver()),
                        cluster.versions,
                        null);
        started.setScrubPolicy(SCRUB);
        member = started;
        cluster.connect(this);
    }

    /** Shuts the member down cleanly. */
    void stop() {
        if (member != null) {
            member.close();
        }
        crash();
    }

    void crash() {
        member = null;
        read = null;
        disk.killed();
        oracle.crashed(id);
    }

    void powerCut() {
        crash();
        disk.powerCut(choice, false);
    }

    /** Gives each of the member's agents one turn, and returns whether any had work. */
    boolean turn() {
        Member<Integer> running = member;
        if (running == null) {
            return false;
        }
        try {
            boolean worked = running.driver().turn();
            worked |= running.applier().turn();
            worked |= running.snapshotWorker().turn();
            for (Lane lane : LANES) {
                worked |= running.disk(lane).turn();
            }
            if (stopReason != null) {
                crash();
            }
            return worked;
        } catch (PowerCutTimer.PowerCut cut) {
            powerCut();
            start();
            return true;
        }
    }

    /** Issues or retries a linearizable read, and returns true when one has completed. */
    boolean pollRead() {
        if (member == null) {
            return false;
        }
        if (read != null && read.isDone() && read.join() instanceof ReadOutcome.Ready) {
            read = null;
            return true;
        }
        if (read == null || read.isDone() || cluster.now() - readIssuedNanos >= READ_RETRY_NANOS) {
            readIssuedNanos = cluster.now();
            read = member.read(ReadMode.READ_INDEX);
        }
        return false;
    }

    /** Damages every stored copy of the entry at {@code index}. */
    void damageEntry(long index) {
        damageRecords(record -> record.isEntry() && record.index() == index);
    }

    void damageRecords(Predicate<StoredRecord> chosen) {
        StoredRecord.readAll(disk).stream()
                .filter(chosen)
                .forEach(record -> record.damage(disk, choice));
    }

    private final class OracleObserver implements Observer {
        @Override
        public void stepped(Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
            oracle.stepped(id, raft, input, payloads, outputs);
        }

        @Override
        public void repaired(Raft raft, RepairInput input, List<Output> outputs) {
            oracle.repaired(id, raft, input, outputs);
            discards += outputs.stream().anyMatch(Output.Append.class::isInstance) ? 1 : 0;
        }
    }

    private final class QueueTransport implements Transport {
        @Override
        public void start(Receiver receiver) {}

        @Override
        public boolean send(ServerId to, Frame frame) {
            oracle.sent(id, frame);
            cluster.send(ScriptedHost.this, to, frame);
            return true;
        }

        @Override
        public void close() {}
    }

    private final class SeededRandomSource implements Chance {
        @Override
        public long bits() {
            return choice.bits() | 1;
        }

        @Override
        public long draw(long min, long max) {
            return choice.between(min, max);
        }
    }
}
