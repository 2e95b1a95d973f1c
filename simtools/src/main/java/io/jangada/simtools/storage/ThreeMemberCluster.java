package io.jangada.simtools.storage;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Frame;
import io.jangada.node.Outcome;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.storage.Opening;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.check.InvariantOracle;
import io.jangada.simtools.storage.RepairRow.Ending;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster of three real members on simulated disks, which a script runs in one thread on virtual
 * time under the {@link InvariantOracle}. Its network has a latency of one millisecond. A method
 * throws {@link CaseFailure} if an invariant breaks or the cluster does not do what it requires.
 */
final class ThreeMemberCluster {
    static final int SIZE = 3;
    static final Members MEMBERS = Members.of(new ServerId(1), new ServerId(2), new ServerId(3));

    /** Segments of three batches, so that a short log spans several files and is compacted. */
    static final Limits SMALL_SEGMENTS = new Limits(20480, 4096, 1024, 65536, 4096, 4096, 16, 512);

    /** Segments of eight batches, and no cache from which a member could repair itself. */
    static final Limits UNCACHED = new Limits(40960, 4096, 1024, 65536, 4096, 0, 16, 512);

    private static final long MILLISECOND = 1_000_000;

    /** How far the clock advances while no frame is in flight. */
    private static final long IDLE_STEP_NANOS = 15 * MILLISECOND;

    private static final int PROGRESS_TIMEOUT_MILLIS = 20_000;
    private static final Pattern NAMED_ENTRY =
            Pattern.compile("log entry (\\d+) of term (\\d+) is damaged \\(segment-");

    private final InvariantOracle oracle = new InvariantOracle(List.copyOf(MEMBERS.voters()));
    final Limits limits;
    final VersionSupport versions;
    private final List<ScriptedHost> hosts = new ArrayList<>();
    private final ArrayDeque<Delivery> network = new ArrayDeque<>();
    private final List<String> acknowledged = new ArrayList<>();
    private long now;

    private record Delivery(ScriptedHost from, ScriptedHost to, Frame frame) {}

    /** Identifies a log entry on any member. */
    record EntryId(long index, long term) implements Comparable<EntryId> {
        @Override
        public int compareTo(EntryId other) {
            return index != other.index
                    ? Long.compare(index, other.index)
                    : Long.compare(term, other.term);
        }
    }

    private ThreeMemberCluster(Choice choice, Limits limits, int clusterVersion) {
        this.limits = limits;
        this.versions = VersionSupport.of("simulated", clusterVersion);
        MEMBERS.voters().forEach(id -> hosts.add(new ScriptedHost(this, id, oracle, choice)));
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

    long now() {
        return now;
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
        return oracle.committed();
    }

    EntryId committedEntry(long index) {
        return new EntryId(index, oracle.committedTerm(index));
    }

    void startAll() {
        hosts.forEach(ScriptedHost::start);
    }

    void stopAll() {
        hosts.forEach(ScriptedHost::stop);
        network.clear();
    }

    /** Exchanges hellos between a member that has started and its running peers. */
    void connect(ScriptedHost started) {
        for (ScriptedHost peer : hosts) {
            if (!peer.equals(started) && peer.isUp()) {
                peer.member().receiver().advertised(started.id, versions);
                started.member().receiver().advertised(peer.id, versions);
            }
        }
    }

    void send(ScriptedHost from, ServerId to, Frame frame) {
        if (MEMBERS.isVoter(to)) {
            network.add(new Delivery(from, hosts.get((int) to.value() - 1), frame));
        }
    }

    /** Waits for a leader that is not isolated and has applied its whole log. */
    ScriptedHost leader() {
        require(
                "a leader has applied its log",
                () -> hosts.stream().anyMatch(ThreeMemberCluster::isSettledLeader));
        return hosts.stream().filter(ThreeMemberCluster::isSettledLeader).findFirst().orElseThrow();
    }

    private static boolean isSettledLeader(ScriptedHost host) {
        return host.isLeader()
                && !host.isolated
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
            acknowledged.add(command);
        }
        require(
                "every running member has applied all writes",
                () ->
                        hosts.stream()
                                .allMatch(host ->
                                        !host.isUp() || host.isolated || hasAllWrites(host)));
    }

    private boolean tryWrite(String command) {
        CompletableFuture<Outcome<Integer>> outcome =
                leader().member().propose(Bytes.utf8(command));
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
        leader.isolated = true;
        var unused = leader.member().propose(Bytes.utf8("uncommitted at " + now));
        require("the leader has appended", () -> leader.member().status().durableIndex() > last);
        leader.stop();
        runFor(2);
        leader.isolated = false;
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
            Opening.Recovered found = host.inspect();
            if (found.isLost() || found.suspectFrom() <= found.log().last()) {
                throw new CaseFailure(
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
        require(host.id + " serves a read", () -> host.pollRead() || !host.isUp());
        if (!host.isUp()) {
            throw new CaseFailure("I23", host.id + " is not running: " + host.stopReason);
        }
        if (!hasAllWrites(host)) {
            throw new CaseFailure("I16", host.id + " serves reads without an acknowledged write");
        }
    }

    /**
     * Requires that no member serves a read, that a member stops, and that each member that stops
     * names one of the {@code lost} entries.
     */
    void requireStopsNaming(Set<EntryId> lost) {
        require(
                "a member names a lost entry",
                () -> {
                    if (hosts.stream().anyMatch(ScriptedHost::pollRead)) {
                        throw new CaseFailure("I11", "a member serves reads without " + lost);
                    }
                    return hosts.stream().anyMatch(host -> host.stopReason != null);
                });
        for (ScriptedHost host : hosts) {
            if (host.stopReason != null && !namesOneOf(host.stopReason, lost)) {
                throw new CaseFailure(
                        "R6", "%s names none of %s: %s".formatted(host.id, lost, host.stopReason));
            }
        }
    }

    private static boolean namesOneOf(String reason, Set<EntryId> lost) {
        Matcher named = NAMED_ENTRY.matcher(reason);
        return named.find()
                && lost.contains(
                        new EntryId(
                                Long.parseLong(named.group(1)), Long.parseLong(named.group(2))));
    }

    void require(String what, BooleanSupplier condition) {
        if (!runUntil(condition, PROGRESS_TIMEOUT_MILLIS)) {
            List<String> states =
                    hosts.stream()
                            .map(host ->
                                    String.valueOf(
                                            host.isUp() ? host.member().status() : host.stopReason))
                            .toList();
            throw new CaseFailure("L1", "timed out waiting until " + what + ": " + states);
        }
    }

    void runFor(int milliseconds) {
        runUntil(() -> false, milliseconds);
    }

    private boolean runUntil(BooleanSupplier condition, int milliseconds) {
        long end = now + milliseconds * MILLISECOND;
        while (true) {
            runUntilIdle();
            if (condition.getAsBoolean()) {
                return true;
            }
            if (now >= end) {
                return false;
            }
            now += network.isEmpty() ? IDLE_STEP_NANOS : MILLISECOND;
            deliver();
        }
    }

    private void runUntilIdle() {
        for (ScriptedHost host : hosts) {
            boolean worked = true;
            while (worked) {
                worked = host.turn();
                Violation violation = oracle.violation();
                if (violation != null) {
                    throw new CaseFailure(violation.invariant(), violation.sentence());
                }
            }
        }
    }

    private void deliver() {
        for (Delivery next = network.poll(); next != null; next = network.poll()) {
            if (next.to.isUp() && !next.to.isolated && !next.from.isolated) {
                next.to.member().receiver().receive(next.from.id, List.of(next.frame));
            }
        }
    }
}
