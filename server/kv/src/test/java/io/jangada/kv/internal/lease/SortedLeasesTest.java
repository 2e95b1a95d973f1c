package io.jangada.kv.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.jangada.kv.Lease;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

final class SortedLeasesTest {
    @Test
    void equalsASortedMapWhileItGrowsAndShrinksAndLeavesOldVersionsUnchanged() {
        Random random = new Random(1);
        TreeMap<Long, Lease> model = new TreeMap<>();
        SortedLeases leases = SortedLeases.EMPTY;
        List<List<Lease>> versions = new ArrayList<>();
        List<List<Lease>> expected = new ArrayList<>();
        for (int step = 0; step < 60_000; step++) {
            long id = random.nextInt(-2000, 2000) * (Long.MAX_VALUE / 2000);
            boolean isGrowing = step / 15_000 % 2 == 0;
            if (isGrowing && random.nextInt(10) > 0) {
                Lease lease = new Lease(id, step, step + 2, step + 1);
                model.put(id, lease);
                leases = leases.with(lease);
            } else {
                model.remove(id);
                leases = leases.without(id);
            }
            long other = random.nextInt(-2000, 2000) * (Long.MAX_VALUE / 2000);
            assertEquals(model.get(id), leases.find(id));
            assertEquals(model.get(other), leases.find(other));
            if (step % 2500 == 0) {
                versions.add(leases);
                expected.add(List.copyOf(model.values()));
            }
        }
        for (int i = 0; i < versions.size(); i++) {
            assertEquals(expected.get(i), versions.get(i), "by iterator");
            assertEquals(versions.get(i), expected.get(i), "by index");
        }
        for (long id : model.keySet()) {
            leases = leases.without(id);
        }
        assertThat(leases).isEmpty();
    }

    @Test
    void mergesLeavesWhenMostLeasesEnd() {
        SortedLeases leases = SortedLeases.EMPTY;
        for (long id = 1; id <= 3200; id++) {
            leases = leases.with(new Lease(id, id, 10, 10));
        }
        assertThat(leases.leafCount()).isBetween(100, 200);
        for (long id = 1; id <= 3200; id++) {
            leases = id % 16 == 0 ? leases : leases.without(id);
        }
        assertThat(leases).hasSize(200);
        assertThat(leases.leafCount()).isLessThanOrEqualTo(200 / 8);
    }
}
