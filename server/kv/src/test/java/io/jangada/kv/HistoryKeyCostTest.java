package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.jangada.kv.internal.record.Records;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;

final class HistoryKeyCostTest {
    @Test
    void copiesALongKeyOnce() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Key key = Key.of("k".repeat(1 << 20));
        var _ = Records.historyKey(key, 1, 1); // Loading classes allocates too.
        long before = threads.getCurrentThreadAllocatedBytes();

        byte[] encoded = Records.historyKey(key, 1, 1);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isLessThan(2L * encoded.length);
    }
}
