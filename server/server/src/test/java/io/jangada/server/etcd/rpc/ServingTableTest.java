package io.jangada.server.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.frontend.call.ClientKind;
import io.jangada.node.Readiness;
import io.jangada.server.etcd.rpc.ServingTable.Action;
import io.jangada.server.etcd.state.ServingState;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServingTableTest {
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final MethodRules PUT = MethodRules.of(KVGrpc.getPutMethod());
    private static final MethodRules RANGE = MethodRules.of(KVGrpc.getRangeMethod());
    private static final MethodRules WATCH = MethodRules.of(WatchGrpc.getWatchMethod());

    /** A member that has caught up, and has had no leader for this many election timeouts. */
    private static ServingState leaderless(double timeouts) {
        return new ServingState(
                Readiness.notReady(Readiness.Cause.NO_LEADER, "no leader is known"),
                StoreTrust.TRUSTED,
                /* isReadable= */ true,
                /* isAsGoodAsAny= */ false,
                /* isAboutToServe= */ true,
                /* hasLeader= */ false,
                /* isQuorumLost= */ false,
                /* hasCaughtUp= */ true,
                (long) (timeouts * TIMEOUT_NANOS),
                TIMEOUT_NANOS,
                /* isSoleMember= */ false,
                /* isLearner= */ false,
                ServingState.Access.READ_WRITE,
                /* isAuthEnabled= */ false,
                /* isFull= */ false,
                /* takesWrites= */ false,
                Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({
        "GO, 0.4, START",
        "GO, 0.5, HOLD",
        "JETCD, 2, REJECT",
        "PATRONI, 9, START",
        "OTHER, 9, START"
    })
    void sendsAWriteAwayAfterALongElectionIfItsClientFailsOver(
            ClientKind client, double timeouts, Action action) {
        assertThat(ServingTable.whileReadable(leaderless(timeouts), PUT, client, false, null))
                .isEqualTo(action);
    }

    @ParameterizedTest
    @CsvSource({"true, false, READ_LOCALLY", "true, true, REJECT", "false, false, REJECT"})
    void servesOnlyAReadThatNeedsNoLeader(
            boolean serializable, boolean requiresLeader, Action action) {
        RangeRequest read = RangeRequest.newBuilder().setSerializable(serializable).build();

        assertThat(
                        ServingTable.whileReadable(
                                leaderless(2), RANGE, ClientKind.GO, requiresLeader, read))
                .isEqualTo(action);
    }

    @ParameterizedTest
    @CsvSource({
        "GO, false, 1.9, false",
        "GO, false, 2, true",
        "GO, true, 4.9, false",
        "OTHER, false, 4.9, false",
        "OTHER, false, 5, true"
    })
    void endsAWatchSoonerIfItsClientResumesItElsewhere(
            ClientKind client, boolean startedUnready, double timeouts, boolean ends) {
        assertThat(
                        ServingTable.endsAsStale(
                                leaderless(timeouts),
                                WATCH,
                                client,
                                startedUnready,
                                Long.MAX_VALUE))
                .isEqualTo(ends);
    }
}
