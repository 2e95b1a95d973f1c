package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class ClusterQuotaTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);
    private static final ServerId C = new ServerId(3);
    private static final long CONFIGURED = 900_000;

    private final MemberAttributes attributes = new MemberAttributes(Map.of());
    private Members members = Members.of(A, B).withLearner(C);
    private final ClusterQuota quota = new ClusterQuota(A, CONFIGURED, attributes);

    ClusterQuotaTest() {
        quota.readMembersFrom(() -> members);
    }

    private void publish(ServerId member, long bytes) {
        Bytes command = new PublishAttributes(member, 0, "m", List.of("url"), bytes).encode();
        assertThat(PublishAttributes.matches(command)).isTrue();
        assertThat(AuthTokens.isLoginEntry(command) || RejectedRequest.matches(command)).isFalse();
        attributes.publish(PublishAttributes.decode(command));
    }

    @Test
    void lowestQuotaOfTheCurrentMembersApplies() {
        publish(A, CONFIGURED);
        publish(B, ClusterQuota.NONE);
        assertThat(quota.effectiveBytes()).isEqualTo(CONFIGURED);
        publish(C, 500_000);
        assertThat(quota.effectiveBytes()).isEqualTo(500_000);
        publish(C, 600_000);
        assertThat(quota.effectiveBytes()).isEqualTo(600_000);
        members = members.without(C);
        assertThat(quota.effectiveBytes()).isEqualTo(CONFIGURED);
    }

    @Test
    void snapshotKeepsTheQuotaAndVersion1KeepsItsFormat() {
        publish(B, 7);
        MemberAttributes restored = new MemberAttributes(Map.of());
        restored.restore(attributes.encode());
        assertThat(restored.get(B)).isEqualTo(new PublishAttributes(B, 0, "m", List.of("url"), 7));
        assertThat(new PublishAttributes(B, 0, "m", List.of()).encode().at(0))
                .isEqualTo((byte) 0xA2);
    }
}
