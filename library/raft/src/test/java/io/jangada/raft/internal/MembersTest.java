package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

/** Tests the methods that derive one configuration from another. */
class MembersTest {
    private static final ServerId ONE = new ServerId(1);
    private static final ServerId TWO = new ServerId(2);
    private static final ServerId THREE = new ServerId(3);
    private static final Members TWO_VOTERS =
            Members.of(ONE, TWO).withAddresses(Bytes.utf8("here"));

    @Test
    void addsAndPromotesLearners() {
        Members learns = TWO_VOTERS.withLearner(THREE);
        assertThat(learns.learners()).containsExactly(THREE);
        assertThat(learns.joining()).isEmpty();
        assertThat(learns.voters()).containsExactly(ONE, TWO);

        Members joins = TWO_VOTERS.withJoining(THREE);
        assertThat(joins.learners()).containsExactly(THREE);
        assertThat(joins.joining()).containsExactly(THREE);
        assertThat(learns.promote(THREE))
                .isEqualTo(joins.promote(THREE))
                .isEqualTo(Members.of(ONE, TWO, THREE).withAddresses(Bytes.utf8("here")));
        assertThatThrownBy(() -> TWO_VOTERS.withLearner(ONE)).hasMessageContaining("learner");
    }

    @Test
    void withoutRemovesVoterOrLearner() {
        assertThat(TWO_VOTERS.without(TWO))
                .isEqualTo(Members.of(ONE).withAddresses(Bytes.utf8("here")));
        assertThat(TWO_VOTERS.withJoining(THREE).without(THREE)).isEqualTo(TWO_VOTERS);
        assertThat(TWO_VOTERS.without(THREE)).isEqualTo(TWO_VOTERS);
    }

    @Test
    void replacesOnlyTheAddresses() {
        Members moved = TWO_VOTERS.withLearner(THREE).withAddresses(Bytes.utf8("there"));
        assertThat(moved.addresses()).isEqualTo(Bytes.utf8("there"));
        assertThat(moved.withAddresses(Bytes.utf8("here")))
                .isEqualTo(TWO_VOTERS.withLearner(THREE));
    }
}
