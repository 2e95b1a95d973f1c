package io.jangada.playground.timeline;

import io.jangada.playground.timeline.TimelineEvent.Tone;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the event log by comparing each core with its previous state. It needs no outputs, so it
 * works alike for runs and for files.
 */
public final class Narrator {
    private record Observed(
            Status status, @Nullable ServerId votedFor, Members members, long lastTerm) {}

    private final TimelineBuilder timeline;
    private final boolean verbose;
    private final Map<ServerId, Observed> previous = new TreeMap<>();
    private long at;
    private String subject = "";

    /**
     * Creates a narrator.
     *
     * @param verbose whether to report what followers copy from their leader as well
     */
    public Narrator(TimelineBuilder timeline, boolean verbose) {
        this.timeline = timeline;
        this.verbose = verbose;
    }

    /** Takes the state of a core that has just started, without reporting anything. */
    public void reset(Raft raft) {
        previous.put(raft.status().self(), observed(raft));
    }

    /** Reports how a core has changed. */
    public void observe(long position, Raft raft) {
        Observed now = observed(raft);
        Observed before = previous.put(now.status.self(), now);
        if (before == null || before.equals(now)) {
            return;
        }
        at = position;
        subject = ServerNames.of(now.status.self());
        reportRole(before.status, now.status);
        reportVote(before, now);
        reportLog(before, now.status, raft);
        if (!now.members.equals(before.members) && isDetailed(now.status)) {
            say(Tone.INFO, "now uses " + ServerNames.configuration(now.members));
        }
    }

    private static Observed observed(Raft raft) {
        Status status = raft.status();
        return new Observed(
                status, raft.votedFor(), raft.members(), raft.term(status.lastLogIndex()));
    }

    private boolean isDetailed(Status status) {
        return verbose || status.role() == Standing.LEADER;
    }

    private void reportRole(Status before, Status now) {
        long term = now.currentTerm();
        if (now.role() == before.role() && term == before.currentTerm()) {
            reportLeader(before, now);
            return;
        }
        switch (now.role()) {
            case PRE_CANDIDATE ->
                    say(Tone.INFO, "times out and asks for pre-votes. Its term stays " + term);
            case CANDIDATE ->
                    say(Tone.INFO, "starts an election for term " + term + " and votes for itself");
            case LEADER -> {
                say(Tone.SUCCESS, "becomes the leader of term " + term);
                timeline.addElection(at);
            }
            case FOLLOWER -> {
                if (before.role() == Standing.LEADER) {
                    say(
                            Tone.WARNING,
                            term > before.currentTerm()
                                    ? "learns of term " + term + " and steps down"
                                    : "steps down");
                } else if (before.role() != Standing.FOLLOWER) {
                    say(Tone.INFO, "gives up its campaign");
                }
                reportLeader(before, now);
            }
        }
    }

    private void reportLeader(Status before, Status now) {
        ServerId leader = now.leader();
        if (verbose && leader != null && !leader.equals(before.leader())) {
            say(Tone.INFO, "follows " + ServerNames.of(leader) + " in term " + now.currentTerm());
        }
    }

    private void reportVote(Observed before, Observed now) {
        ServerId vote = now.votedFor;
        long term = now.status.currentTerm();
        if (vote != null
                && !vote.equals(now.status.self())
                && (!vote.equals(before.votedFor) || term != before.status.currentTerm())) {
            say(Tone.INFO, "votes for " + ServerNames.of(vote) + " in term " + term);
        }
    }

    private void reportLog(Observed observed, Status now, Raft raft) {
        Status before = observed.status;
        long oldLast = before.lastLogIndex();
        long compacted = now.firstLogIndex() - 1;
        if (now.snapshotIndex() > before.commitIndex()
                && now.snapshotIndex() > before.snapshotIndex()) {
            say(
                    Tone.SUCCESS,
                    "replaces its log with a snapshot up to entry " + now.snapshotIndex());
            return;
        }
        if (now.firstLogIndex() > before.firstLogIndex()) {
            say(Tone.INFO, "compacts its log up to entry " + compacted);
        }
        if (oldLast > now.lastLogIndex()
                || (oldLast >= compacted && raft.term(oldLast) != observed.lastTerm)) {
            say(Tone.WARNING, "overwrites the end of its log, which conflicts with the leader's");
        } else if (now.lastLogIndex() > oldLast && isDetailed(now)) {
            boolean elected = now.role() == Standing.LEADER && before.role() != Standing.LEADER;
            say(
                    Tone.INFO,
                    (elected ? "appends a no-op as " : "appends ")
                            + ServerNames.entries(oldLast + 1, now.lastLogIndex()));
        }
        if (now.commitIndex() > before.commitIndex() && isDetailed(now)) {
            say(
                    Tone.SUCCESS,
                    "commits " + ServerNames.entries(before.commitIndex() + 1, now.commitIndex()));
        }
    }

    private void say(Tone tone, String predicate) {
        timeline.add(new TimelineEvent(at, tone, subject + " " + predicate + "."));
    }
}
