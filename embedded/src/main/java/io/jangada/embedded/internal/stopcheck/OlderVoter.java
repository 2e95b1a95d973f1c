package io.jangada.embedded.internal.stopcheck;

import io.jangada.embedded.internal.stopcheck.Evidence.Commit;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Judges a voter of release 0.6.0 or older, which cannot test itself, by what it has done with
 * another member's probe. Its leader knows whether it has fsynced that.
 *
 * <p>Nothing reports the fsync of such a leader. But it steps down when the others have committed
 * an entry that it has not fsynced for two election timeouts, so one that stays has the probe.
 *
 * @param ended done when the survey needs no more evidence
 */
record OlderVoter(CheckContext context, ServerId voter, Commit probe, Future<?> ended) {
    static final String NO_PROBE =
            "runs an older release, and no newer member could commit an entry";

    private static final double STEP_DOWN_TIMEOUTS = 2.5;
    private static final double POLL_TIMEOUTS = 0.1;

    /** Passes on the voter's evidence again and again, until it is a proof or the survey ends. */
    void observe(Consumer<Evidence> callback) {
        poll(context.now(), callback);
    }

    private void poll(long startNanos, Consumer<Evidence> callback) {
        if (ended.isDone()) {
            return;
        }
        boolean outlasted = context.now() - startNanos >= context.timeouts(STEP_DOWN_TIMEOUTS);
        Consumer<String> conclude =
                problem -> {
                    callback.accept(Evidence.of(problem));
                    if (!problem.isEmpty()) {
                        context.schedule(
                                context.timeouts(POLL_TIMEOUTS), () -> poll(startNanos, callback));
                    }
                };
        ServerId leader = context.node().status().leader();
        context.olderMembers()
                .ask(
                        voter,
                        own -> {
                            if (leader == null) {
                                conclude.accept("runs an older release, and no leader is known");
                            } else if (leader.equals(voter)) {
                                conclude.accept(judgeLeader(probe, own, outlasted));
                            } else {
                                askLeader(
                                        leader,
                                        view ->
                                                conclude.accept(
                                                        judgeFollower(probe, voter, own, view)));
                            }
                        });
    }

    private void askLeader(ServerId leader, Consumer<@Nullable Progress> callback) {
        context.askProgress(
                leader,
                view -> {
                    if (view == null) {
                        context.olderMembers().ask(leader, callback);
                    } else {
                        callback.accept(view);
                    }
                });
    }

    /**
     * Returns what a leader lacks, or an empty string.
     *
     * @param outlasted whether it was asked later than it would have stepped down
     */
    static String judgeLeader(Commit probe, @Nullable Progress own, boolean outlasted) {
        if (own == null) {
            return "leads, and its release reports no progress; move the leadership to an upgraded"
                    + " member";
        }
        if (!own.problem().isEmpty()) {
            return "is not ready: " + own.problem();
        }
        if (own.appliedIndex() < probe.index()) {
            return "has not applied a new entry";
        }
        return outlasted && own.leads() && own.term() == probe.term()
                ? ""
                : "runs an older release, and has not led for long enough to show that its disk"
                        + " works";
    }

    /** Returns what a follower lacks, or an empty string. */
    static String judgeFollower(
            Commit probe, ServerId voter, @Nullable Progress own, @Nullable Progress leader) {
        if (own != null && !own.problem().isEmpty()) {
            return "is not ready: " + own.problem();
        }
        Progress.Follower view =
                leader != null && leader.term() >= probe.term()
                        ? leader.followers().get(voter)
                        : null;
        if (view == null) {
            return "runs an older release, and the leader reports no progress; move the leadership"
                    + " to an upgraded member";
        }
        if (view.matchIndex() < probe.index()) {
            return "has not written a new entry to its disk";
        }
        // Release 0.5.0 reports no applied index to its leader.
        long applied = own == null ? view.appliedIndex() : own.appliedIndex();
        return applied >= 0 && applied < probe.index() ? "has not applied a new entry" : "";
    }
}
