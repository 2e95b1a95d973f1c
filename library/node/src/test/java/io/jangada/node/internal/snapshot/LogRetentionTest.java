package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.apply.SnapshotTrigger;
import io.jangada.node.support.Counter;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

class LogRetentionTest {
    private static final long TIME = 1_000;

    /** An entry with a payload of 36 bytes counts as 100 bytes. */
    private static SnapshotPolicy policy(long keepBytes, long keepEntries) {
        return new SnapshotPolicy(10_000, 100, TIME, keepBytes, keepEntries, 1, 1);
    }

    private static LogRetention applied(SnapshotPolicy policy, int entries) {
        LogRetention retention = new LogRetention(policy, 0);
        for (int index = 1; index <= entries; index++) {
            retention.onApplied(index, 36);
        }
        return retention;
    }

    @Test
    void compactsEverythingWithoutRetention() {
        assertThat(applied(policy(0, 0), 50).compactionIndex(50)).isEqualTo(50);
    }

    @Test
    void retainsConfiguredBytesBeforeSnapshot() {
        LogRetention retention = applied(policy(1_000, 1_000), 50);

        assertThat(retention.compactionIndex(50)).isEqualTo(40);
        assertThat(retention.compactionIndex(30)).isEqualTo(20);
        assertThat(retention.compactionIndex(9))
                .as("the log is shorter than the retention")
                .isZero();
    }

    /** 40,000 bytes were applied while the snapshot was written, and 1,000 are to be retained. */
    @Test
    void compactsAfterSlowSnapshot() {
        assertThat(applied(policy(1_000, 1_000), 500).compactionIndex(100)).isBetween(90L, 100L);
    }

    @Test
    void retainsAtMostConfiguredEntries() {
        assertThat(applied(policy(1_000, 3), 50).compactionIndex(50)).isEqualTo(47);
    }

    @Test
    void retainsUncountedEntriesFromBeforeRestart() {
        LogRetention retention = new LogRetention(policy(1_000, 1_000), 500);
        retention.onApplied(505, 5 * 36);

        assertThat(retention.compactionIndex(505)).isZero();
    }

    @Test
    void snapshotIsDueAfterIntervalOnlyWithNewEntries() {
        LogRetention retention = applied(policy(0, 0), 3);

        assertThat(retention.checkSnapshotDue(7)).isFalse();
        assertThat(retention.checkSnapshotDue(7 + TIME)).isTrue();
        retention.onSnapshotStarted(3, 7 + TIME);
        assertThat(retention.checkSnapshotDue(7 + 2 * TIME))
                .as("nothing was applied since the snapshot")
                .isFalse();
        retention.onApplied(4, 1);
        assertThat(retention.checkSnapshotDue(7 + 2 * TIME - 1)).isFalse();
        assertThat(retention.checkSnapshotDue(7 + 2 * TIME)).isTrue();
    }

    @Test
    void restoredSnapshotIsNotDueAgain() {
        LogRetention retention = applied(policy(0, 0), 3);
        assertThat(retention.checkSnapshotDue(0)).isFalse();
        retention.onRestored(80);

        assertThat(retention.checkSnapshotDue(10 * TIME)).isFalse();
        assertThat(retention.compactionIndex(80)).isEqualTo(80);
    }

    @Test
    void boundsNumberOfSamples() {
        SnapshotPolicy policy = policy(0, 0);
        LogRetention retention = new LogRetention(policy, 0);
        for (int index = 1; index <= 100_000; index++) {
            retention.onApplied(index, 1000);
        }

        assertThat(retention.sampleCount()).isLessThan(300);
    }

    @Test
    void triggerFiresByBytesOrEntriesAndResumesFromRestoredCounters() {
        SnapshotPolicy policy = policy(0, 0);
        SnapshotTrigger trigger = new SnapshotTrigger(policy);
        for (int entry = 1; entry <= 150; entry++) {
            assertThat(trigger.recordEntry(0, new Counter()))
                    .as("entry %s", entry)
                    .isEqualTo(entry == 100);
        }
        SnapshotTrigger other = new SnapshotTrigger(policy);
        other.restore(trigger.bytes(), trigger.entries());
        for (int entry = 151; entry <= 200; entry++) {
            assertThat(trigger.recordEntry(100, new Counter()))
                    .isEqualTo(other.recordEntry(100, new Counter()));
        }
        assertThat(trigger.bytes()).isEqualTo(other.bytes()).isLessThan(10_000);
        assertThat(trigger.recordEntry(10_000, new Counter())).isTrue();
    }

    @Test
    void triggerDelaysLargeSnapshotAfterFewSmallEntries() {
        StateMachine<Long> large =
                new StateMachine<>() {
                    @Override
                    public Long apply(long index, Bytes command) {
                        return index;
                    }

                    @Override
                    public long snapshotBytes() {
                        return 16 * 200 * SnapshotTrigger.ENTRY_OVERHEAD_BYTES;
                    }
                };
        SnapshotTrigger trigger =
                new SnapshotTrigger(new SnapshotPolicy(1 << 20, 100, TIME, 0, 0, 1, 1));

        for (int entry = 1; entry <= 400; entry++) {
            assertThat(trigger.recordEntry(0, large))
                    .as("entry %s", entry)
                    .isEqualTo(entry % 200 == 0);
        }
        assertThat(trigger.recordEntry(1 << 20, large))
                .as("the byte threshold always applies")
                .isTrue();
    }
}
