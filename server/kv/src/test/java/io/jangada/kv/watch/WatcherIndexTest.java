package io.jangada.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.List;

final class WatcherIndexTest {
    private static final class IdleListener implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            return true;
        }

        @Override
        public void compacted(long compactRevision) {}
    }

    /** A counter for each length would take four times the size of the prefix. */
    @Test
    void allocatesNoCounterForEachByteOfAPrefix() {
        Key prefix = Key.of("k".repeat(4 << 20));
        Watcher watcher = new Watcher(KeyRange.prefix(prefix), 1, new IdleListener());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        new WatcherIndex().add(watcher);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before)
                .isLessThan(3L * prefix.size());
    }
}
