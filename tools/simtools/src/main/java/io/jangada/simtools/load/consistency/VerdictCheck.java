package io.jangada.simtools.load.consistency;

import io.jangada.database.consistency.CheckResult;
import io.jangada.database.consistency.CheckVerdict;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.simtools.load.ConsistencyCase;
import io.jangada.simtools.load.ViolationReporter;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the verdicts and the rebuild of one process with the stores that the members really had
 * (K1, K2, and K3 for an agreeing verdict).
 */
final class VerdictCheck {
    private final ServerId self;
    private final Map<Long, StoreCensus> censuses;
    private final ViolationReporter reporter;

    /** What the current store held at each check that it has hashed. */
    private final TreeMap<Long, StoreCensus.Group> own = new TreeMap<>();

    /** The checks at which a majority had another store, in the configuration of the verdict. */
    private final TreeSet<Long> outvotedAt = new TreeSet<>();

    /**
     * @param censuses the stores at each check, which all members share
     */
    VerdictCheck(ServerId self, Map<Long, StoreCensus> censuses, ViolationReporter reporter) {
        this.self = self;
        this.censuses = censuses;
        this.reporter = reporter;
    }

    /** Records the store of which the checker takes a snapshot. */
    void onSnapshot(long index, StoreContents contents, boolean mayHaveDiverged) {
        StoreCensus census = census(index);
        own.put(index, census.add(self, contents));
        if (!mayHaveDiverged) {
            reporter.count(ConsistencyCase.CHECKED_BEFORE_ANY_DIVERGENCE);
            if (census.distinctStores() > 1) {
                report("I12", index, "has another store although no fault has changed one");
            }
        }
    }

    void onRestored() {
        own.clear();
        outvotedAt.clear();
    }

    void onVerdict(CheckResult result, Members configuration) {
        long index = result.index();
        StoreCensus.Group group = own.get(index);
        if (group == null) {
            report(
                    "K1",
                    index,
                    "calls a store %s that it no longer has".formatted(result.verdict()));
            return;
        }
        if (configuration.isJoint() && result.verdict() != CheckVerdict.INCONCLUSIVE) {
            reporter.count(ConsistencyCase.VERDICT_IN_JOINT_CONFIGURATION);
        }
        switch (result.verdict()) {
            case AGREES -> checkAgrees(index, group, configuration);
            case OUTVOTED -> checkOutvoted(index, group, configuration);
            case DISPUTED -> checkDisputed(index, group, configuration);
            case INCONCLUSIVE -> reporter.count(ConsistencyCase.INCONCLUSIVE);
        }
    }

    private void checkAgrees(long index, StoreCensus.Group group, Members configuration) {
        reporter.count(ConsistencyCase.AGREED);
        if (!group.isMajority(configuration)) {
            report("K3", index, "trusts a store that no majority of " + configuration + " had");
        }
    }

    private void checkOutvoted(long index, StoreCensus.Group group, Members configuration) {
        reporter.count(ConsistencyCase.OUTVOTED);
        if (configuration.learners().contains(self)) {
            reporter.count(ConsistencyCase.OUTVOTED_AS_LEARNER);
        }
        if (census(index).isOutvoted(group, configuration)) {
            outvotedAt.add(index);
        } else if (group.isMajority(configuration)) {
            report("K1", index, "is outvoted although it has the majority's store");
        } else {
            report("K2", index, "is outvoted although no majority of " + configuration + " agreed");
        }
    }

    private void checkDisputed(long index, StoreCensus.Group group, Members configuration) {
        StoreCensus census = census(index);
        reporter.count(ConsistencyCase.DISPUTED);
        if (configuration.voters().size() == 2) {
            reporter.count(ConsistencyCase.DISPUTED_BY_TWO_VOTERS);
        } else if (census.distinctStores() == 2
                && group.isHalf(configuration)
                && census.majority(configuration) == null) {
            reporter.count(ConsistencyCase.DISPUTED_IN_EVEN_SPLIT);
        }
        if (census.distinctStores() >= 3) {
            reporter.count(ConsistencyCase.DISPUTED_WITH_THREE_STATES);
        }
        if (!census.isContradicted(self, group, configuration)) {
            report("K1", index, "raises the alarm although no other voter had another store");
        }
    }

    /** Checks that the checker may ask for a rebuild, whether or not the host can start it. */
    void onRebuildRequested(long index) {
        if (!own.containsKey(index)) {
            report("K1", index, "asks for a rebuild because of a store that it no longer has");
        } else if (!outvotedAt.contains(index)) {
            report("K2", index, "asks for a rebuild although no majority has outvoted it");
        }
    }

    private StoreCensus census(long index) {
        return censuses.computeIfAbsent(index, absent -> new StoreCensus());
    }

    private void report(String invariant, long index, String what) {
        reporter.violation(
                invariant,
                "%s %s; at entry %d the groups with equal stores were %s"
                        .formatted(self, what, index, census(index)));
    }
}
