package io.jangada.node.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.internal.advice.ServerWording;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.List;

final class PeerCodecsTest {
    private static final ServerId SELF = new ServerId(1);
    private static final ServerId SECOND = new ServerId(2);
    private static final ServerId THIRD = new ServerId(3);
    private static final CodecSupport OLD = new CodecSupport("order", 1, true);
    private static final CodecSupport NEW = new CodecSupport("order", 2, true);

    private Members members = Members.of(SELF, SECOND, THIRD);
    private final PeerCodecs codecs = new PeerCodecs(SELF, NEW, () -> members);

    @Test
    void admitsVersionOnceMostVotersHaveItAndKeepsIt() {
        codecs.expectAdvertisements();
        assertThat(codecs.admit(1)).isTrue();
        assertThat(codecs.admit(2)).isFalse();
        codecs.onAdvertised(SECOND, NEW);
        assertThat(codecs.admit(2)).isTrue();
        codecs.onAdvertised(THIRD, OLD);
        assertThat(codecs.admit(2)).isTrue();
    }

    @Test
    void refusesAdmittedVersionOnceMostVotersLackIt() {
        codecs.expectAdvertisements();
        codecs.onAdvertised(SECOND, NEW);
        assertThat(codecs.admit(2)).isTrue();
        codecs.onAdvertised(SECOND, OLD);
        codecs.onAdvertised(THIRD, OLD);
        assertThatThrownBy(() -> codecs.admit(2)).hasMessageContaining("member 2 has version 1");
    }

    @Test
    void oldMemberHoldsVersionBackUntilItIsRemoved() {
        codecs.expectAdvertisements();
        codecs.onAdvertised(SECOND, NEW);
        codecs.onAdvertised(THIRD, OLD);
        for (long stranger = 4; stranger < 1000; stranger++) {
            codecs.onAdvertised(new ServerId(stranger), OLD);
        }
        assertThatThrownBy(() -> codecs.admit(2)).hasMessageContaining("member 3 has version 1");
        members = members.without(THIRD);
        assertThat(codecs.admit(2)).isTrue();
    }

    @Test
    void admitsEverythingOnTransportThatAdvertisesNothing() {
        assertThat(codecs.admit(2)).isTrue();
    }

    @Test
    void parsesOnlyWellFormedAdvertisements() {
        assertThat(NEW.format()).isEqualTo("order,2,1");
        assertThat(CodecSupport.parse("order,2,1,later")).isEqualTo(NEW);
        assertThat(List.of("", "order,0,1", "order,9999999999,1", "a b,1,1"))
                .allMatch(text -> CodecSupport.parse(text) == null);
    }

    @Test
    void conflictEndsWhenThePeerIsAcceptedOrRemoved() {
        CodecSupport other = new CodecSupport("other", 1, true);
        codecs.onConflict(SECOND, other);
        codecs.onConflict(THIRD, other);
        codecs.onAdvertised(SECOND, NEW);
        assertThat(codecs.describeConflict(ServerWording.INSTANCE))
                .endsWith("\"order\", but member 3 has \"other\"");
        members = members.without(THIRD);
        assertThat(codecs.describeConflict(ServerWording.INSTANCE)).isNull();
    }
}
