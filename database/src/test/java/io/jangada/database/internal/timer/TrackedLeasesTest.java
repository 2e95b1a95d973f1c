package io.jangada.database.internal.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.jangada.kv.Lease;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

final class TrackedLeasesTest {
    @Test
    void keepsTheStateOfEachGrantAndDropsExactlyTheEndedOnes() {
        Random random = new Random(1);
        TreeMap<Long, Lease> stored = new TreeMap<>();
        Map<Long, TrackedLease> byNumber = new HashMap<>();
        TrackedLeases leases = new TrackedLeases();
        long grants = 0;
        for (int round = 0; round < 1000; round++) {
            for (int changes = random.nextInt(12); changes > 0; changes--) {
                long id = random.nextInt(-20, 20);
                stored.remove(id);
                if (random.nextBoolean()) {
                    stored.put(id, new Lease(id, ++grants, 10, 10));
                }
            }
            List<TrackedLease> dropped = new ArrayList<>();
            int sizeBefore = leases.size();
            int knownBefore = byNumber.size();
            leases.sync(
                    List.copyOf(stored.values()),
                    lease -> {
                        TrackedLease tracked = new TrackedLease(lease, 0, false);
                        byNumber.putIfAbsent(lease.number(), tracked);
                        return tracked;
                    },
                    lease -> {
                        lease.dropped = true;
                        dropped.add(lease);
                    });
            assertEquals(stored.size(), leases.size());
            assertEquals(
                    sizeBefore + byNumber.size() - knownBefore - stored.size(), dropped.size());
            for (long id = -20; id < 20; id++) {
                Lease lease = stored.get(id);
                assertSame(lease == null ? null : byNumber.get(lease.number()), leases.find(id));
            }
        }
    }
}
