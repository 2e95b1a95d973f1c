package io.jangada.simtools.storage;

import io.jangada.kv.Key;
import io.jangada.kv.Result;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Outcome;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.Settings;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.Release;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.backup.BackupLoad;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.RepairScenarios.Ending;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@link SimWorld} of three members, whose only client and only faults are those of a script. A
 * method throws {@link ViolationError} if an invariant breaks or the cluster does not do what it
 * requires.
 */
final class ThreeMemberCluster implements Extension {
    static final int SIZE = 3;

    /** Segments of three batches, so that a short log spans several files and is compacted. */
    static final Limits SMALL_SEGMENTS = new Limits(20480, 4096, 1024, 65536, 4096, 4096, 16, 512);

    /** Segments of eight batches, and no cache from which a member could repair itself. */
    static final Limits UNCACHED = new Limits(40960, 4096, 1024, 65536, 4096, 0, 16, 512);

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

    private static final LoadSize NO_CLIENTS = new LoadSize(0, 1, 1, 1);
    private static final long MILLISECOND = 1_000_000;

    /**
     * Only the network takes time, so a script, which looks once a millisecond, finds idle members.
     */
    private static final Setup.Pace PACE =
            new Setup.Pace(1, 10, 1, 10, MILLISECOND, MILLISECOND, true);

    private static final int PROGRESS_TIMEOUT_MILLIS = 20_000;
    private static final Pattern NAMED_ENTRY =
            Pattern.compile("log entry (\\d+) of term (\\d+) is damaged \\(segment-");
    private final SimWorld<Result> world;
    private final List<ScriptedHost> hosts = new ArrayList<>();
    private final List<Key> acknowledged = new ArrayList<>();

    private ThreeMemberCluster(Choice choice, Limits limits, int clusterVersion) {
        Setup setup =
                new Setup(SIZE, SIZE, CORE, limits, 5_000, 1 << 10, 0, false, SNAPSHOTS, PACE);
        world = new SimWorld<>(choice.bits(), setup, List.of(), new KeyValueLoad(NO_CLIENTS));
        world.commandBytesMax = limits.payloadBytesMax();
        world.add(world.handshakes());
        world.add(this);
        world.handshakes().begin();
        for (SimHost<Result> host : world.hosts()) {
            host.release =
                    clusterVersion == ClusterVersion.INITIAL
                            ? Release.PREVIOUS_PLAIN
                            : Release.CURRENT;
            hosts.add(new ScriptedHost(world, host, choice));
        }
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        member.setScrubPolicy(SCRUB);
    }

    @Override
    public boolean acceptStop(SimHost<?> host, String reason) {
        host.startRefusal = reason; // It stays down until the script starts it.
        return true;
    }

    /** Gives every member this release at its next start. */
    void upgrade() {
        world.hosts().forEach(host -> host.release = Release.CURRENT);
    }

    /** Returns how often a leader has discarded a damaged entry. */
    long discards() {
        return world.coverage().of("damaged entry discarded");
    }

    /** Starts a new cluster at the latest cluster version, with random limits. */
    static ThreeMemberCluster start(Choice choice) {
        return start(
                choice, choice.happens(0.5) ? SMALL_SEGMENTS : UNCACHED, ClusterVersion.LATEST);
    }

    /** Starts a new cluster, and waits until all members are at {@code clusterVersion}. */
    static ThreeMemberCluster start(Choice choice, Limits limits, int clusterVersion) {
        ThreeMemberCluster cluster = new ThreeMemberCluster(choice, limits, clusterVersion);
        cluster.startAll();
        cluster.require(
                "the cluster version is reached",
                () ->
                        cluster.hosts.stream()
                                .allMatch(
                                        host -> host.member().clusterVersion() == clusterVersion));
        return cluster;
    }

    List<ScriptedHost> hosts() {
        return hosts;
    }

    ScriptedHost anyHost(Choice choice) {
        return hosts.get(choice.below(SIZE));
    }

    /** Returns the host {@code places} after {@code host}, in a ring. */
    ScriptedHost after(ScriptedHost host, int places) {
        return hosts.get((hosts.indexOf(host) + places) % SIZE);
    }

    long committed() {
        return world.oracle().committed();
    }

    LogPosition committedEntry(long index) {
        return new LogPosition(index, world.oracle().committedTerm(index));
    }

    void startAll() {
        hosts.forEach(ScriptedHost::start);
    }

    void stopAll() {
        hosts.forEach(ScriptedHost::stop);
    }

    /** Waits for a leader that has applied its whole log. */
    ScriptedHost leader() {
        require(
                "a leader has applied its log",
                () -> hosts.stream().anyMatch(ThreeMemberCluster::isSettledLeader));
        return hosts.stream().filter(ThreeMemberCluster::isSettledLeader).findFirst().orElseThrow();
    }

    private static boolean isSettledLeader(ScriptedHost host) {
        return host.isLeader()
                && host.member().status().lastApplied() == host.member().status().lastLogIndex();
    }

    /**
     * Writes commands through the leader, each in its own batch, and waits until every running
     * member has applied them.
     */
    void write(int commands) {
        for (int i = 0; i < commands; i++) {
            String command = "command %d %s".formatted(acknowledged.size(), "-".repeat(100));
            require("a write is acknowledged", () -> tryWrite(command));
            acknowledged.add(Key.of(command));
        }
        require(
                "every running member has applied all writes",
                () -> hosts.stream().allMatch(host -> !host.isUp() || hasAllWrites(host)));
    }

    private boolean tryWrite(String command) {
        CompletableFuture<Outcome<Result>> outcome =
                leader().member().propose(BackupLoad.put(command, ""));
        return runUntil(outcome::isDone, PROGRESS_TIMEOUT_MILLIS)
                && outcome.join() instanceof Outcome.Applied;
    }

    private boolean hasAllWrites(ScriptedHost host) {
        return host.applied().containsAll(acknowledged);
    }

    /** Has the leader append a command that no other member receives, and stops it. */
    ScriptedHost stopLeaderWithUncommittedEntry() {
        ScriptedHost leader = leader();
        long last = leader.member().status().lastLogIndex();
        int isolated = hosts.indexOf(leader);
        world.network().partition((from, to) -> from == isolated || to == isolated);
        var _ = leader.member().propose(BackupLoad.put("uncommitted at " + world.now(), ""));
        require("the leader has appended", () -> leader.member().status().durableIndex() > last);
        leader.stop();
        world.network().partition((from, to) -> false);
        return leader;
    }

    /** Has {@code host} take a snapshot, and waits until it has compacted its log. */
    void snapshot(ScriptedHost host) {
        CompletableFuture<SaveSnapshotOutcome> saved = host.member().saveSnapshot();
        require(
                "a snapshot is saved",
                () -> saved.isDone() && host.member().status().snapshotIndex() > 0);
        runFor(50);
    }

    /** Requires that all members run, serve every write, and have an intact log on their disks. */
    Ending requireRecovered() {
        hosts.forEach(this::requireServes);
        hosts.forEach(host -> host.power.cutAfter(-1));
        for (ScriptedHost host : hosts) {
            require(
                    host.id + " has repaired its log",
                    () -> host.member().metrics().damagedEntries() == 0);
        }
        write(1);
        for (ScriptedHost host : hosts) {
            RecoveryResult.Recovered found = host.inspect();
            if (found.isLost() || found.suspectFrom() <= found.log().last()) {
                throw new ViolationError(
                        "R6", host.id + " has not repaired its disk: " + found.warnings());
            }
        }
        return Ending.RECOVERED;
    }

    /** Waits until each running member has read its whole log, as it is now, at least once. */
    void awaitScrub() {
        for (ScriptedHost host : hosts) {
            if (host.isUp()) {
                long passes = host.member().metrics().scrubPasses() + 2;
                require(
                        host.id + " has scrubbed its log",
                        () -> host.member().metrics().scrubPasses() >= passes);
            }
        }
    }

    /** Requires that {@code host} serves a linearizable read with every acknowledged write. */
    void requireServes(ScriptedHost host) {
        require(host.id + " serves a read", () -> host.pollRead() || host.stopReason() != null);
        if (!host.isUp()) {
            throw new ViolationError("I23", host.id + " is not running: " + host.stopReason());
        }
        if (!hasAllWrites(host)) {
            throw new ViolationError(
                    "I16", host.id + " serves reads without an acknowledged write");
        }
    }

    /**
     * Requires that no member serves a read, that a member stops, and that each member that stops
     * names one of the {@code lost} entries.
     */
    void requireStopsNaming(Set<LogPosition> lost) {
        require(
                "a member names a lost entry",
                () -> {
                    if (hosts.stream().anyMatch(ScriptedHost::pollRead)) {
                        throw new ViolationError("I11", "a member serves reads without " + lost);
                    }
                    return hosts.stream().anyMatch(host -> host.stopReason() != null);
                });
        for (ScriptedHost host : hosts) {
            if (host.stopReason() != null && !namesOneOf(host.stopReason(), lost)) {
                throw new ViolationError(
                        "R6",
                        "%s names none of %s: %s".formatted(host.id, lost, host.stopReason()));
            }
        }
    }

    private static boolean namesOneOf(String reason, Set<LogPosition> lost) {
        Matcher named = NAMED_ENTRY.matcher(reason);
        return named.find()
                && lost.contains(
                        new LogPosition(
                                Long.parseLong(named.group(1)), Long.parseLong(named.group(2))));
    }

    void require(String what, BooleanSupplier condition) {
        if (!runUntil(condition, PROGRESS_TIMEOUT_MILLIS)) {
            List<String> states =
                    hosts.stream()
                            .map(host ->
                                    String.valueOf(
                                            host.isUp()
                                                    ? host.member().status()
                                                    : host.stopReason()))
                            .toList();
            throw new ViolationError("L1", "timed out waiting until " + what + ": " + states);
        }
    }

    void runFor(int milliseconds) {
        world.runFor(milliseconds * MILLISECOND);
    }

    private boolean runUntil(BooleanSupplier condition, int milliseconds) {
        long end = world.now() + milliseconds * MILLISECOND;
        do {
            world.runFor(MILLISECOND);
            if (condition.getAsBoolean()) {
                return true;
            }
        } while (world.now() < end);
        return false;
    }
}
