package io.jangada.simtools.storage;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimRun;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.StoredRecord;
import io.jangada.simtools.load.KeyValueLoad;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What a script does to one host of a {@link ThreeMemberCluster}. */
final class ScriptedHost {

    private static final long READ_RETRY_NANOS = Duration.ofMillis(300).toNanos();

    final ServerId id;
    final SimDisk disk;

    /** After a power cut by this timer, the member restarts at once. */
    final PowerCutTimer power = new PowerCutTimer(this::nextFault);

    private final SimRun run;
    private final SimHost<Result> host;
    private final Choice choice;
    private @Nullable CompletableFuture<ReadOutcome> read;
    private long readIssuedNanos;
    private final ArrayDeque<SimDisk.Fault> logWriteFaults = new ArrayDeque<>();

    ScriptedHost(SimRun run, SimHost<Result> host, Choice choice) {
        this.run = run;
        this.host = host;
        this.choice = choice;
        this.id = host.id;
        this.disk = host.disk;
        disk.setRandom(choice);
        host.diskFaults.scripted = power;
        host.corrupted = true; // The script judges each stop and each refused start.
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
        return host.isUp();
    }

    boolean isLeader() {
        return host.isLeader();
    }

    /** Returns why the member stopped itself or refused to start; null if it has done neither. */
    @Nullable String stopReason() {
        return host.startRefusal;
    }

    Member<Result> member() {
        Member<Result> member = host.member();
        if (member == null) {
            throw new ViolationError("I23", id + " is not running: " + stopReason());
        }
        return member;
    }

    /** Returns the keys that the latest process has applied. */
    List<Key> applied() {
        Store store = KeyValueLoad.store(host.monitor().machine());
        var found = (Result.RangeResult) store.range(Range.of(KeyRange.from(Key.of("a"))));
        return found.kvs().stream().map(KeyValue::key).toList();
    }

    /** Starts the member unless it is running. It stays down if recovery refuses the disk. */
    void start() {
        host.startRefusal = null;
        while (!isUp() && stopReason() == null) {
            host.start();
        }
    }

    /** Returns what a start would find after a power cut now. The disk does not change. */
    RecoveryResult.Recovered inspect() {
        return switch (host.open(disk.worst())) {
            case RecoveryResult.Recovered storage -> storage;
            case RecoveryResult.Refused(String reason) ->
                    throw new ViolationError("I21", id + " would refuse to start: " + reason);
        };
    }

    /** Shuts the member down cleanly. */
    void stop() {
        if (isUp()) {
            member().close();
        }
        crash();
    }

    void crash() {
        read = null;
        host.crash();
    }

    void powerCut() {
        crash();
        disk.powerCut(choice, false);
    }

    /** Issues or retries a linearizable read, and returns true when one has completed. */
    boolean pollRead() {
        if (!isUp()) {
            return false;
        }
        if (read != null && read.isDone() && read.join() instanceof ReadOutcome.Ready) {
            read = null;
            return true;
        }
        if (read == null || read.isDone() || run.now() - readIssuedNanos >= READ_RETRY_NANOS) {
            readIssuedNanos = run.now();
            read = member().read(ReadMode.READ_INDEX);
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
}
