package io.jangada.simtools.load.consistency;

import io.jangada.database.consistency.CheckResult;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.raft.ServerId;
import io.jangada.simtools.load.ConsistencyCase;
import io.jangada.simtools.load.ViolationReporter;

/**
 * K3 for one host, across all its processes: the member trusts its store only with a reason. The
 * check follows the verdicts, and does not look at what the checker has saved.
 */
final class AlarmCheck {
    private final ViolationReporter reporter;

    /** The latest check that has raised the alarm; 0 once it was rightly cleared. */
    private long alarmIndex;

    /** The last Disarm for this member that the current process has applied, or 0. */
    private long disarmIndex;

    private boolean awaitsStartCheck;

    AlarmCheck(ViolationReporter reporter) {
        this.reporter = reporter;
    }

    boolean isRaised() {
        return alarmIndex > 0;
    }

    void onStarted(boolean checksAtStart) {
        disarmIndex = 0;
        awaitsStartCheck = checksAtStart && !isRaised();
        if (isRaised()) {
            reporter.count(ConsistencyCase.STARTED_WITH_ALARM);
        }
    }

    void onRequestHashed(long index) {
        if (index < alarmIndex) {
            reporter.count(ConsistencyCase.OLDER_CHECK_REPLAYED);
        }
    }

    void onDisarmApplied(long index) {
        disarmIndex = index;
        if (index < alarmIndex) {
            reporter.count(ConsistencyCase.OLDER_DISARM_REPLAYED);
        }
    }

    /** {@link VerdictCheck} judges whether the verdict is true. */
    void onVerdict(CheckResult result) {
        switch (result.verdict()) {
            case AGREES -> {
                awaitsStartCheck = false;
                if (isRaised() && result.index() >= alarmIndex) {
                    alarmIndex = 0;
                    reporter.count(ConsistencyCase.ALARM_CLEARED_BY_CHECK);
                }
            }
            case OUTVOTED -> {
                if (awaitsStartCheck) {
                    reporter.count(ConsistencyCase.OUTVOTED_AT_START);
                }
                raise(result.index());
            }
            case DISPUTED -> raise(result.index());
            case INCONCLUSIVE -> {}
        }
    }

    private void raise(long index) {
        awaitsStartCheck = false;
        alarmIndex = Math.max(alarmIndex, index);
    }

    /** The member may serve unchecked: it has no peers, or has reported that it skips the check. */
    void excuseStartCheck() {
        awaitsStartCheck = false;
    }

    /** Checks the trust that the checker shows after its start and after each turn. */
    void check(ServerId self, StoreTrust trust) {
        boolean showsAlarm = trust != StoreTrust.TRUSTED && trust != StoreTrust.UNCHECKED;
        if (showsAlarm && !isRaised()) {
            reporter.violation(
                    "K1", "%s is %s without a verdict against it".formatted(self, trust));
        } else if (!showsAlarm && isRaised()) {
            if (disarmIndex < alarmIndex) {
                reporter.violation(
                        "K3",
                        "%s is %s, but no check or Disarm has cleared the alarm of entry %d"
                                .formatted(self, trust, alarmIndex));
            }
            alarmIndex = 0;
            reporter.count(ConsistencyCase.ALARM_CLEARED_BY_DISARM);
        } else if (trust == StoreTrust.TRUSTED && awaitsStartCheck) {
            reporter.violation("K3", self + " is TRUSTED before the check at its start has ended");
        }
    }
}
