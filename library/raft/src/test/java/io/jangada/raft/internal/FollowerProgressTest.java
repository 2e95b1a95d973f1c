package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

/** Tests the leader's probing and flow control for one follower. */
final class FollowerProgressTest {
    private static final Settings SETTINGS = new Settings(1000, 100, 100, 10, 3, 250, 10_000, 8, 8);

    private static FollowerProgress replicating() {
        FollowerProgress progress = new FollowerProgress(SETTINGS, 11);
        progress.onSent(10, 0);
        progress.updateMatchIndex(10);
        return progress;
    }

    @Test
    void aProbeIsOneMessageAndDoesNotMoveNextIndex() {
        FollowerProgress progress = new FollowerProgress(SETTINGS, 11);
        assertThat(progress.isProbing()).isTrue();
        assertThat(progress.availableBytes()).isPositive();
        progress.onSent(15, 100);
        assertThat(progress.availableBytes()).isZero();
        assertThat(progress.nextIndex()).isEqualTo(11);
    }

    @Test
    void aResponseThatCoversTheProbeOpensTheWindow() {
        FollowerProgress progress = new FollowerProgress(SETTINGS, 11);
        progress.onSent(15, 100);
        assertThat(progress.updateMatchIndex(9)).isTrue();
        assertThat(progress.isProbing()).isTrue();
        assertThat(progress.updateMatchIndex(15)).isTrue();
        assertThat(progress.isProbing()).isFalse();
        assertThat(progress.nextIndex()).isEqualTo(16);
    }

    @Test
    void theWindowIsBoundedByCountAndByBytesAndFreedByAcks() {
        FollowerProgress progress = replicating();
        progress.onSent(11, 10);
        progress.onSent(12, 10);
        assertThat(progress.availableBytes()).isEqualTo(230);
        progress.onSent(13, 10);
        assertThat(progress.availableBytes()).isZero();
        progress.updateMatchIndex(12);
        assertThat(progress.availableBytes()).isEqualTo(240);
        progress.onSent(14, 1000);
        assertThat(progress.availableBytes()).isZero();
        progress.updateMatchIndex(14);
        assertThat(progress.availableBytes()).isEqualTo(250);
        assertThat(progress.nextIndex()).isEqualTo(15);
    }

    @Test
    void staleAcknowledgementDoesNotLowerMatchIndex() {
        FollowerProgress progress = replicating();
        assertThat(progress.updateMatchIndex(4)).isFalse();
        assertThat(progress.matchIndex()).isEqualTo(10);
        assertThat(progress.nextIndex()).isEqualTo(11);
    }

    @Test
    void onlyRejectionOfProbeOrBeyondMatchIndexIsCurrent() {
        FollowerProgress progress = replicating();
        assertThat(progress.isCurrentRejection(10)).isFalse();
        assertThat(progress.isCurrentRejection(12)).isTrue();
        progress.startProbing(12);
        assertThat(progress.isCurrentRejection(11)).isTrue();
        assertThat(progress.isCurrentRejection(12)).isFalse();
        assertThat(progress.isCurrentRejection(10)).isFalse();
    }

    @Test
    void lossEmptiesWindowAndProbesAfterMatchIndex() {
        FollowerProgress progress = replicating();
        progress.onSent(11, 10);
        progress.onSent(12, 10);
        progress.onMessagesLost();
        assertThat(progress.isProbing()).isTrue();
        assertThat(progress.nextIndex()).isEqualTo(11);
        assertThat(progress.hasMessagesInFlight()).isFalse();
        progress.updateMatchIndex(10);
        assertThat(progress.availableBytes()).isEqualTo(250);
    }

    @Test
    void lostProbeKeepsNextIndex() {
        FollowerProgress progress = new FollowerProgress(SETTINGS, 50);
        progress.onSent(49, 0);
        progress.onMessagesLost();
        assertThat(progress.nextIndex()).isEqualTo(50);
    }
}
