package io.jangada.node;

import static io.jangada.node.support.VirtualCluster.MILLISECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.wal.WalEntryCache;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Payload;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.Sizes;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The log's cache keeps only a tail of the entries that no follower or applier waits for. */
final class EntryCacheReleaseTest {
    private static final long TAIL_BYTES = 1 << 20;
    private static final int COMMANDS = 32;
    private static final Bytes ADD_ONE = Bytes.utf8("0".repeat(50_000) + "1");

    private final VirtualCluster cluster = new VirtualCluster(1, 3);

    @BeforeEach
    void restartWithALargeCache() {
        cluster.limits = new Limits(256 << 10, 16 << 10, 1 << 17, 8 << 20, 1 << 16, 8 << 20, 64);
        cluster.applyBytesMax = 1;
        cluster.all().forEach(cluster::restart);
    }

    private void writeAndExpectAllCachedAt(VirtualMember member) {
        for (int i = 0; i < COMMANDS; i++) {
            cluster.await(cluster.leader().member.propose(ADD_ONE));
        }
        cluster.run(100 * MILLISECOND);
        assertThat(member.member.queueDepths().recentBytes())
                .isGreaterThan((COMMANDS - 1L) * ADD_ONE.size());
    }

    private void expectOnlyTailsCached() {
        cluster.until(() -> cluster.all().stream().allMatch(each -> each.counter.sum == COMMANDS));
        cluster.run(500 * MILLISECOND);
        for (VirtualMember each : cluster.all()) {
            assertThat(each.member.queueDepths().recentBytes())
                    .isBetween(TAIL_BYTES / 2, TAIL_BYTES);
        }
    }

    @Test
    void leaderKeepsEntriesUntilEveryFollowerHasThem() {
        cluster.partitioned.add(cluster.follower().id);
        writeAndExpectAllCachedAt(cluster.leader());
        cluster.partitioned.clear();
        expectOnlyTailsCached();
    }

    @Test
    void keepsEntriesUntilTheApplierHasThem() {
        VirtualMember follower = cluster.follower();
        follower.applying = false;
        writeAndExpectAllCachedAt(follower);
        follower.applying = true;
        expectOnlyTailsCached();
    }

    @Test
    void findsItsNewestEntriesAfterItHasMovedAndOverwrittenThem() {
        WalEntryCache cache = new WalEntryCache(10 * 4, 0);
        List<Payload> log = new ArrayList<>();
        for (int write = 1; write <= 200; write++) {
            if (write % 50 == 0) {
                log.subList(log.size() - 30, log.size()).clear();
            }
            Payload payload = new Payload(Payload.Kind.COMMAND, Bytes.utf8("" + (1000 + write)));
            Entries entries = Entries.of(log.size() + 1, write, Sizes.of(4, 4));
            cache.append(write, entries, new Payload[] {payload, payload}, write);
            log.addAll(List.of(payload, payload));

            int held = Math.min(10, 2 * (write < 50 ? write : write % 50 + 1));
            int dropped = log.size() - held;
            assertThat(cache.range(dropped + 1, log.size()))
                    .isEqualTo(log.subList(dropped, log.size()));
            assertThat(cache.range(dropped, log.size())).isNull();
        }
    }

    @Test
    void keepsEntriesUntilTheyAreDurable() {
        WalEntryCache cache = new WalEntryCache(8 * TAIL_BYTES, 0);
        Payload large = new Payload(Payload.Kind.COMMAND, Bytes.owned(new byte[2 << 20]));
        cache.append(1, Entries.of(1, 1, Sizes.of(large.size())), new Payload[] {large}, 0);

        cache.release(1, 0);
        assertThat(cache.range(1, 1)).containsExactly(large);
        cache.release(1, 1);
        assertThat(cache.range(1, 1)).isNull();
    }
}
