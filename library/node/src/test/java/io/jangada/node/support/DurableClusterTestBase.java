package io.jangada.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import java.util.List;

/** Helpers for the tests of members with a {@link DurableCounter}. */
public abstract class DurableClusterTestBase {
    public static final long MS = VirtualCluster.MILLISECOND;

    /** A checkpoint after every twentieth entry, with no log before it. */
    public static final SnapshotPolicy OFTEN =
            new SnapshotPolicy(1 << 20, 20, 3_600_000 * MS, 0, 0, 64 << 20, 50 * MS);

    public VirtualCluster world = VirtualCluster.durable(1, 3, OFTEN);

    public void add(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(world.await(world.leader().add(1))).isInstanceOf(Outcome.Applied.class);
        }
    }

    /** Waits until the member has {@code sum} and serves reads. */
    public void awaitSum(VirtualMember one, long sum) {
        world.until(() ->
                !one.fatal.isEmpty()
                        || (one.counter.sum == sum
                                && world.await(one.member.read(ReadMode.READ_INDEX))
                                        instanceof ReadOutcome.Ready));
        assertThat(one.fatal).isEmpty();
        assertThat(one.counter.sum).isEqualTo(sum);
    }

    public static List<String> files(VirtualMember one, String prefix) {
        return one.disk.list().stream().filter(file -> file.startsWith(prefix)).toList();
    }
}
