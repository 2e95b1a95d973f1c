package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;
import io.jangada.client.Members;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Crashes a joining member at chosen system calls. A fourth member joins under load, is stopped at
 * one step, and restarts with the same flags. It must then become a voter, have every acknowledged
 * write and be able to lead. Finally it is removed.
 */
public final class JoinCrashScenario implements AutoCloseable {
    /** A join has about 150 steps. Far fewer mean that the trace was not parsed correctly. */
    private static final int STEPS_MIN = 90;

    private static final int ENTRIES = 5_000;
    private static final int WRITERS = 2;

    /** What the load can write in 50 s. */
    private static final int WRITES_PER_JOIN_MAX = 1000;

    /** Keeps the load low, so that the index of a joining member's snapshot is predictable. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Enough values for a snapshot of several 1 MiB chunks. */
    private static final int FILLERS = 40;

    private static final int FILLER_BYTES = 75_000;

    /** A member can lead before it has loaded the snapshot into its store. */
    private static final Duration LAST_STEPS = Duration.ofSeconds(5);

    /** The audit reads pages of thousands of keys from a JVM that has just started. */
    private static final Duration AUDIT_TIMEOUT = Duration.ofMinutes(1);

    /** The exit status after SIGKILL. */
    private static final int KILLED = 137;

    /** Flags that truncate the whole log up to each snapshot. */
    public static String[] flags() {
        return new String[] {"--snapshot-count=" + ENTRIES, "--snapshot-catchup-entries=0"};
    }

    private final EndToEndCluster cluster;
    private final WriteLoad before;
    private final WriteLoad load;
    private int rounds;
    private long slowestMillis;
    private long slowestStartMillis;
    private long slowestLastThreadMillis;

    /**
     * @param cluster a cluster that was started with {@link #flags()}
     */
    public JoinCrashScenario(EndToEndCluster cluster) {
        this.cluster = cluster;
        int _ = cluster.awaitLeader();
        fill(cluster);
        before = WriteLoad.start(cluster, 16);
        before.awaitMore(ENTRIES + ENTRIES / 20);
        before.stop();
        load = WriteLoad.start(cluster.endpoints(), WRITERS, PAUSE);
    }

    static void fill(EndToEndCluster cluster) {
        byte[] incompressible = new byte[FILLER_BYTES];
        for (int i = 0; i < FILLERS; i++) {
            new Random(i).nextBytes(incompressible);
            cluster.client().put("filler/" + i, Base64.getEncoder().encodeToString(incompressible));
        }
    }

    /** Traces one undisturbed join and returns its steps. */
    @SuppressWarnings("SystemOut")
    public List<SyscallStep> recordSteps() {
        Path trace = cluster.directory().resolve("trace");
        try (JoiningMember joiner = nextJoiner()) {
            long id = joiner.add(cluster.client(0), false).id();
            joiner.start(cluster.initialCluster(), SyscallStep.recordingPrefix(trace));
            Await.until("it votes", () -> tryMakeLeader(joiner, id));
            verify(joiner, id);
            List<SyscallStep> steps = SyscallStep.parse(Files.readAllLines(trace), joiner.data());
            remove(joiner);
            assertThat(steps).hasSizeGreaterThan(STEPS_MIN);
            System.out.println(steps.size() + " steps");
            return steps;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Runs one join for each of {@code steps} and checks the data. Returns how many of the joins
     * were stopped at their step.
     */
    @SuppressWarnings("SystemOut")
    public int runAll(List<SyscallStep> steps, SyscallStep.InjectedFault fault) {
        int ended = 0;
        for (SyscallStep step : steps) {
            boolean reached = run(step, fault);
            System.out.println(step + ": " + (reached ? fault : "not reached"));
            ended += reached ? 1 : 0;
        }
        check();
        System.out.println(steps.size() + " tried, ended at " + ended);
        return ended;
    }

    /** Returns the longest time from a failed system call to the exit of the process. */
    public long slowestMillis() {
        return slowestMillis;
    }

    /**
     * Like {@link #slowestMillis}, for members that were still starting and so could not
     * acknowledge anything.
     */
    public long slowestStartMillis() {
        return slowestStartMillis;
    }

    /** Like {@link #slowestMillis}, until the kernel had ended the process's last thread. */
    public long slowestLastThreadMillis() {
        return slowestLastThreadMillis;
    }

    /**
     * Runs one join with a fault at {@code step}. Returns false if the member became a voter
     * without reaching it. A member that reaches it and keeps running fails the test.
     */
    private boolean run(SyscallStep step, SyscallStep.InjectedFault fault) {
        try (JoiningMember joiner = nextJoiner()) {
            try {
                long id = joiner.add(cluster.client(0), false).id();
                Path trace = cluster.directory().resolve("trace of " + joiner.name());
                joiner.start(
                        cluster.initialCluster(),
                        step.injectingPrefix(fault, joiner.data(), snapshotIds(), trace));
                Await.until(
                        "the joining member exits or becomes a voter",
                        () -> !joiner.program().isAlive() || tryMakeLeader(joiner, id));
                boolean reached =
                        Await.within(LAST_STEPS, () -> !joiner.program().isAlive())
                                || Files.readString(trace).contains(Strace.INJECTED);
                if (reached) {
                    checkExit(joiner.program().awaitExit(), fault, trace);
                } else {
                    // The fault could still strike during the checks, in a snapshot of its own.
                    joiner.program().handle().children().forEach(ProcessHandle::destroyForcibly);
                    joiner.program().awaitExit();
                }
                joiner.start(cluster.initialCluster());
                joiner.awaitServing();
                Await.until("it votes", () -> tryMakeLeader(joiner, id));
                verify(joiner, id);
                remove(joiner);
                return reached;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError(step + "\n" + joiner.log(), failed);
            }
        }
    }

    @SuppressWarnings("SystemOut")
    private void checkExit(int status, SyscallStep.InjectedFault fault, Path trace)
            throws IOException {
        if (fault == SyscallStep.InjectedFault.KILLED) {
            assertThat(status).isEqualTo(KILLED);
        } else {
            assertThat(status).isIn(JangadaCommand.NOT_STARTED, JangadaCommand.HALTED);
            String calls = Files.readString(trace);
            long millis = Strace.millisToExit(calls);
            long lastMillis = Strace.millisToLastThreadExit(calls);
            System.out.printf(
                    "exit status %d after %d ms, gone after %d ms at ", status, millis, lastMillis);
            if (status == JangadaCommand.HALTED) {
                slowestMillis = Math.max(slowestMillis, millis);
                slowestLastThreadMillis = Math.max(slowestLastThreadMillis, lastMillis);
            } else {
                slowestStartMillis = Math.max(slowestStartMillis, millis);
            }
        }
    }

    private JoiningMember nextJoiner() {
        return new JoiningMember("n" + ++rounds, cluster.directory(), flags());
    }

    /**
     * Tries to make the member the leader, which succeeds only when it is a voter with the whole
     * log.
     */
    private boolean tryMakeLeader(JoiningMember joiner, long id) {
        if (joiner.isLeader()) {
            return true;
        }
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            if (cluster.leaderTerm(i) > 0) {
                try {
                    cluster.client(i).moveLeader(id);
                    return true;
                } catch (CallException notYet) {
                    return false;
                }
            }
        }
        return false;
    }

    private void verify(JoiningMember joiner, long id) {
        Client joinerClient = joiner.client().withTimeout(AUDIT_TIMEOUT);
        joiner.awaitServing();
        WriteAudit.check(before, List.of(joinerClient));
        WriteAudit.check(load, List.of(joinerClient));
        List<Members.Member> members = joinerClient.members().members();
        assertThat(members).hasSize(EndToEndCluster.MEMBERS + 1).noneMatch(Members.Member::learner);
        assertThat(members)
                .filteredOn(one -> one.peerUrls().contains(joiner.peer()))
                .extracting(Members.Member::id)
                .containsExactly(id);
    }

    private void remove(JoiningMember joiner) {
        // Ask an old member: the new one would first have to be connected for five seconds.
        LeaderReplacementScenario.remove(cluster.client(0), joiner.name());
        assertThat(joiner.program().awaitExit()).isEqualTo(LeaderReplacementScenario.REMOVED);
        delete(joiner.data());
    }

    private static void delete(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * The indexes and terms that the next snapshot may have, as they appear in its file names. The
     * leader takes it on demand, at whichever index the load has reached.
     */
    private List<String> snapshotIds() {
        MemberStatus leader = cluster.awaitStatus(cluster.awaitLeader());
        return LongStream.range(leader.raftAppliedIndex(), leader.raftIndex() + WRITES_PER_JOIN_MAX)
                .mapToObj(index -> "%016x-%016x".formatted(index, leader.raftTerm()))
                .toList();
    }

    /** Checks that the three original members have lost nothing. */
    private void check() {
        load.stop();
        WriteAudit.check(cluster, before, 0, 1, 2);
        WriteAudit.check(cluster, load, 0, 1, 2);
    }

    @Override
    public void close() {
        before.close();
        load.close();
    }
}
