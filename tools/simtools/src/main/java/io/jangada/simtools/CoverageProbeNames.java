package io.jangada.simtools;

import java.util.List;
import java.util.stream.Stream;

/** Lists the coverage probes: counters in rare paths of the protocol and of crash recovery. */
final class CoverageProbeNames {
    /** The probes that simulated faults are expected to reach. */
    static final List<String> EXPECTED =
            List.of(
                    "append-known",
                    "append-partly-known",
                    "append-rejected-conflict",
                    "append-rejected-gap",
                    "append-rejected-suspect",
                    "campaign-by-non-voter",
                    "campaign-by-transfer",
                    "commit-announcement-not-acknowledged",
                    "connection-lost-in-a-pipeline",
                    "election-timeout-while-ineligible",
                    "follower-repairs-its-log",
                    "forward-dropped",
                    "held-message-dropped",
                    "joint-configuration-left",
                    "leader-deposed-by-transfer",
                    "leader-steps-down-without-quorum",
                    "learner-promoted",
                    "log-truncated",
                    "non-voting-leader-steps-down",
                    "pre-vote-refused-stale-log",
                    "probe-repeated",
                    "proposal-over-the-limit",
                    "read-before-the-first-commit",
                    "read-by-lease",
                    "read-confirmed-by-requester",
                    "read-index-request-dropped",
                    "read-index-request-repeated",
                    "recovery-corrupt-copy",
                    "recovery-corrupt-identifier",
                    "recovery-corrupt-snapshot",
                    "recovery-lost-snapshot",
                    "recovery-missing-identifier",
                    "recovery-suspect-entry",
                    "recovery-torn-batch",
                    "recovery-torn-tail",
                    "recovery-unrecognised-bytes",
                    "snapshot-matches-log",
                    "snapshot-offer-not-needed",
                    "snapshot-offered",
                    "snapshot-replaces-log",
                    "snapshot-too-late",
                    "stale-append-rejection",
                    "transfer-aborted",
                    "transfer-done",
                    "transfer-to-lagging-follower",
                    "vote-refused",
                    "vote-refused-leader-alive",
                    "vote-refused-suspect-log");

    /** Reached only by a peer that violates the protocol, which the simulator does not model. */
    static final List<String> MALICIOUS_PEER_ONLY = List.of("append-malformed", "match-beyond-log");

    /**
     * Needs garbage in both a record header and its identifier, in a batch of 17 entries or more.
     * WalPowerCutsTest has such batches; random seeds are not expected to.
     */
    static final List<String> POWER_CUT_ROW_ONLY = List.of("recovery-lost-index-and-term");

    /**
     * Needs a follower with suspect entries whose leader has compacted the entries that the
     * follower lacks before them. The raft module's snapshot tests cover this; random seeds are not
     * expected to.
     */
    static final List<String> RAFT_TESTS_ONLY = List.of("snapshot-before-suspect-entries");

    /** Every probe in the sources. Reports count against this list. */
    static final List<String> ALL =
            Stream.of(EXPECTED, MALICIOUS_PEER_ONLY, POWER_CUT_ROW_ONLY, RAFT_TESTS_ONLY)
                    .flatMap(List::stream)
                    .toList();

    private CoverageProbeNames() {}
}
