package io.jangada.node.internal.handshake;

import static io.jangada.node.internal.handshake.MembershipView.NO_INDEX;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.List;

class MembershipViewTest {
    private static final ServerId A = new ServerId(1);
    private static final ServerId B = new ServerId(2);
    private static final ServerId C = new ServerId(3);

    /** Member A, created alone, with this configuration committed at {@code index}. */
    private static MembershipView at(long index, ServerId... voters) {
        MembershipView view = new MembershipView(A, List.of());
        view.updateMembers(Members.of(voters), index, Members.of(voters));
        return view;
    }

    @Test
    void reportsRemovalOnlyToAPeerWithAnOlderIndex() {
        MembershipView view = at(10, A, B);
        assertThat(view.showsRemoval(B, 5, true)).isFalse();
        assertThat(view.showsRemoval(C, 9, true)).isTrue();
        assertThat(view.showsRemoval(C, 10, true)).isFalse();
        assertThat(view.showsRemoval(C, NO_INDEX, true)).isFalse();
    }

    @Test
    void wipedFounderDoesNotReportRemovalToMembersItNeverSaw() {
        assertThat(at(1000, A).showsRemoval(B, 20, false)).isFalse();
    }

    @Test
    void reportsRemovalToAnInitialMemberThatNeverConnected() {
        MembershipView view = new MembershipView(A, List.of(B));
        view.updateMembers(Members.of(A), 5, Members.of(A));
        assertThat(view.showsRemoval(B, 0, false)).isTrue();
    }

    @Test
    void helloCarriesTheCurrentCommitIndex() {
        MembershipView view = at(10, A, B);
        view.updateCommitted(500, true);
        assertThat(view.belongsAt()).isEqualTo(500);
    }

    @Test
    void believesAReportWithAnIndexOnlyIfThatIndexIsLater() {
        MembershipView view = at(10, A, B, C);
        assertThat(view.provesRemoval(10)).isFalse();
        assertThat(view.provesRemoval(11)).isTrue();
    }

    @Test
    void stopsWhenTheLeaderOrMostOtherVotersRefuseItsIncarnation() {
        MembershipView leaderless = at(0, A, B, C);
        assertThat(leaderless.onIncarnationRefused(B)).isFalse();
        assertThat(leaderless.onIncarnationRefused(C)).isTrue();

        MembershipView led = at(0, A, B, C);
        led.updateLeader(B);
        assertThat(led.onIncarnationRefused(B)).isTrue();
    }
}
