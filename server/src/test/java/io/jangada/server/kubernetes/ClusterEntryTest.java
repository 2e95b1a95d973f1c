package io.jangada.server.kubernetes;

import static io.jangada.server.kubernetes.FakeStatefulSet.addresses;
import static io.jangada.server.kubernetes.FakeStatefulSet.id;
import static io.jangada.server.kubernetes.FakeStatefulSet.pod;
import static io.jangada.server.kubernetes.FakeStatefulSet.voters;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.membership.MembershipChange;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.kubernetes.ClusterEntry.Decision;
import io.jangada.server.kubernetes.ClusterEntry.Volume;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;

final class ClusterEntryTest {
    private static final ServerId NEW_ID = new ServerId(100);

    private final FakeStatefulSet set = new FakeStatefulSet();

    private ClusterEntry entry(int ordinal) {
        return new ClusterEntry(pod(ordinal), set, set, NEW_ID);
    }

    private void assertWaits(int ordinal, Volume volume, String reason) {
        assertThat(entry(ordinal).decide(volume))
                .isInstanceOfSatisfying(
                        ClusterEntry.Wait.class,
                        wait -> assertThat(wait.reason()).contains(reason));
    }

    @Test
    void firstPodFoundsOnceAllOthersHaveStartedWithoutData() {
        assertWaits(0, Volume.UNUSED, "these have not: db-1, db-2");
        assertWaits(1, Volume.UNUSED, "db-0 has not founded");
        assertWaits(0, Volume.UNUSED, "these have not: db-2");
        assertWaits(2, Volume.UNUSED, "db-0 has not founded");
        assertWaits(1, Volume.UNUSED, "db-0 has not founded");
        assertThat(entry(0).decide(Volume.UNUSED)).isEqualTo(new ClusterEntry.Found());
    }

    @ParameterizedTest
    @EnumSource(Volume.class)
    void noPodFoundsASecondCluster(Volume volume) {
        set.state = set.state.asFounded();
        for (int ordinal : new int[] {2, 1, 0}) {
            assertWaits(ordinal, volume, "responding: none). It founds no cluster");
        }
        set.replicas = 1;
        assertWaits(0, volume, "It founds no cluster");
    }

    @Test
    void aRespondingMemberPreventsFoundingWithoutTheRecord() {
        set.replicas = 1;
        set.respond(voters(0, 1, 2), 2);
        assertWaits(0, Volume.UNUSED, "no quorum of the other members responds");
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOVED", "EMPTY_OF_EXISTING_CLUSTER"})
    void anyTraceOfAnEarlierClusterPreventsFounding(Volume volume) {
        assertWaits(1, Volume.UNUSED, "db-0 has not founded");
        assertWaits(2, volume, "no member responds");
        assertWaits(0, Volume.UNUSED, "these have not: db-2");
        set.replicas = 1;
        assertWaits(0, volume, "no member responds");
    }

    @Test
    void waitsWhileKubernetesIsUnreachable() {
        set.replicas = 1;
        set.failure = new IOException("connection refused");
        assertWaits(0, Volume.UNUSED, "connection refused");
    }

    @Test
    void podBeyondTheReplicasOrTheLimitDoesNotAskToJoin() {
        set.state = set.state.asFounded();
        assertWaits(3, Volume.REMOVED, "only the first 3 pods");
        set.replicas = 9;
        assertWaits(7, Volume.UNUSED, "only the first 7 pods");
        assertThat(set.state.joinRequests()).isEmpty();
    }

    @Test
    void joinsUnderItsNewIdAndNeverUnderTheFormerOne() {
        Members before = voters(0, 1, 2);
        set.respond(before, 1, 2);
        assertWaits(0, Volume.UNUSED, "has asked the leader");
        assertThat(set.state.joinRequests()).containsEntry("db-0", NEW_ID);

        var join = new MembershipChange.Join(NEW_ID, pod(0).ownPeerUrls(), id(0));
        set.respond(join.applyTo(before, FakeStatefulSet::addresses), 2);
        Decision decision = entry(0).decide(Volume.UNUSED);
        assertThat(((ClusterEntry.Join) decision).record().memberId()).isEqualTo(NEW_ID);
    }

    @Test
    void onlyAMajorityOfTheSameClusterConfirmsARemoval() {
        ClusterRecord own =
                ClusterRecord.of(
                        "a",
                        FakeStatefulSet.CLUSTER,
                        id(3),
                        "a",
                        ClusterRecord.Mode.JOINED,
                        addresses(voters(0, 3)));
        assertThat(entry(3).confirmsRemoval(own)).isFalse();
        set.respond(voters(0, 1, 2), 0);
        assertThat(entry(3).confirmsRemoval(own)).isFalse();
        set.respond(voters(0, 1, 2, 3), 0, 1, 2);
        assertThat(entry(3).confirmsRemoval(own)).isFalse();
        set.respond(voters(0, 1, 2), 0, 1);
        assertThat(entry(3).confirmsRemoval(own)).isTrue();
        assertThat(entry(3).confirmsRemoval(own.withClusterId(5))).isFalse();
    }
}
