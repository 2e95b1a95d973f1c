package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.internal.observe.QueueDepths;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Tests that the check of queue limits reports each exceeded limit. */
final class QueueLimitCheckTest {
    private static final ServerId SELF = new ServerId(1);
    private static final Config CONFIG =
            Config.of(SELF, Members.of(SELF, new ServerId(2)), Settings.of(100, 1000));
    private static final QueueLimitCheck BOUNDS = new QueueLimitCheck(CONFIG, Limits.DEFAULT, 2);

    /**
     * Returns queue depths in which the component at position {@code changed} has {@code value},
     * and all others are 2.
     */
    private static QueueDepths depths(int changed, long value) {
        List<Long> all = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            all.add(i == changed ? value : 2L);
        }
        return new QueueDepths(
                all.get(0).intValue(),
                all.get(1),
                all.get(2).intValue(),
                all.get(3).intValue(),
                all.get(4).intValue(),
                all.get(5),
                all.get(6).intValue(),
                all.get(7),
                all.get(8),
                all.get(9),
                all.get(10),
                all.get(11).intValue());
    }

    private static void assertBound(int which, long bound) {
        assertThat(BOUNDS.exceeded(depths(which, bound))).isNull();
        assertThat(BOUNDS.exceeded(depths(which, bound + 1)))
                .startsWith(bound + 1 + " ")
                .endsWith(", but the limit is " + bound);
    }

    @Test
    void reportsEachLimitExceededByOne() {
        assertBound(0, CONFIG.proposalsMax());
        assertBound(1, CONFIG.proposalBytesMax());
        assertBound(2, CONFIG.readsMax() + 256);
        assertBound(3, CONFIG.framesMax());
        assertBound(4, CONFIG.framesMax());
        assertBound(5, CONFIG.frameBytesMax());
        assertBound(6, CONFIG.framesMax());
        assertBound(7, CONFIG.frameBytesMax());
        assertBound(11, 2 * 64);
    }

    @Test
    void reportsDerivedByteLimits() {
        for (int which = 8; which < 11; which++) {
            assertThat(BOUNDS.exceeded(depths(which, 1 << 20))).isNull();
            assertThat(BOUNDS.exceeded(depths(which, 1L << 40))).isNotNull();
        }
    }

    @Test
    void allowsSingleOversizedItem() {
        QueueDepths alone =
                new QueueDepths(1, 1L << 40, 0, 0, 1, 1L << 40, 1, 1L << 40, 0, 0, 0, 0);
        assertThat(BOUNDS.exceeded(alone)).isNull();
    }
}
