package io.jangada.simtools.load.database;

import io.jangada.kv.Compact;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.ViolationReporter;

/**
 * Compacts all history after the clients have stopped, and checks that every running member frees
 * it although no further command arrives (I22).
 */
final class CompactionSweepCheck {
    private static final long POLL_NANOS = 1_000_000_000L;

    /** A pause that starts just before the faults end can stop a member for 11 polls. */
    private static final int POLLS_MAX = 15;

    private final Cluster<Result> cluster;
    private final ReferenceLog log;
    private final ViolationReporter reporter;
    private int membersLeft;

    CompactionSweepCheck(Cluster<Result> cluster, ReferenceLog log, ViolationReporter reporter) {
        this.cluster = cluster;
        this.log = log;
        this.reporter = reporter;
    }

    boolean isRunning() {
        return membersLeft > 0;
    }

    /** Sends the compaction to every member, because some are down. */
    void start() {
        ModelProposal compaction =
                new ModelProposal.OfStore(
                        Caller.MEMBER, new Compact(log.latest().store().revision()));
        membersLeft = cluster.members();
        for (int member = 0; member < cluster.members(); member++) {
            cluster.submit(
                    member, log.register(compaction, ResultLimit.USUAL).encode(), ignored -> {});
            pollLater(member, 1);
        }
    }

    private void pollLater(int member, int poll) {
        cluster.after(
                POLL_NANOS,
                () ->
                        cluster.readLocal(
                                member,
                                machine -> CheckedReplica.of(machine).hasUnsweptVersions(),
                                answer -> onAnswer(member, poll, answer)));
    }

    private void onAnswer(int member, int poll, Answer<Boolean> answer) {
        if (!(answer instanceof Answer.Got<Boolean>(var unswept) && unswept)) {
            membersLeft--;
        } else if (poll < POLLS_MAX) {
            pollLater(member, poll + 1);
        } else {
            reporter.violation(
                    "I22",
                    "member %d still holds compacted versions after %d idle seconds"
                            .formatted(member + 1, poll));
        }
    }
}
