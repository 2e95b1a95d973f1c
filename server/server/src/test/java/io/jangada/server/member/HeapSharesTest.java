package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryBudget.HeapSource;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.node.Config;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.transport.TransportLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.stream.LongStream;

final class HeapSharesTest {
    private static List<MemoryBudget> budgets(HeapSource source) {
        return LongStream.iterate(
                        MemoryBudget.BYTES_MIN,
                        total -> total < 1L << 38,
                        total -> total + total / 7)
                .mapToObj(total -> MemoryBudget.of(total, 0, MemoryBudget.heapShare(total), source))
                .toList();
    }

    private static Config nodeConfig(MemoryBudget budget, int members) {
        return NodeLimits.fit(
                Config.of(new ServerId(1), Members.NONE, Settings.of(100, 1000)), budget, members);
    }

    @Test
    void sharesLeaveHeadroom() {
        for (HeapSource source : HeapSource.values()) {
            for (MemoryBudget budget : budgets(source)) {
                assertThat(
                                List.of(
                                        budget.accountBytes(),
                                        budget.memberBytes(),
                                        budget.raftBytes(),
                                        budget.storeCacheBytes()))
                        .allMatch(bytes -> bytes > 0);
                assertThat(budget.headroomBytes())
                        .isGreaterThan(
                                RequestCost.of(4_000_000, 0)
                                        - MemoryAccount.of(budget, 2 << 20)
                                                .guaranteedBytes(MemoryKind.REQUESTS))
                        .isGreaterThan(budget.heapBytes() / 16);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 7})
    void queuesFitRaftsShareWhenEachPayloadTakesTwiceItsLength(int members) {
        for (MemoryBudget budget : budgets(HeapSource.BUDGET)) {
            Config node = nodeConfig(budget, members);
            long lengths =
                    budget.logCacheBytes()
                            + members / 2 * node.core().windowBytesMax()
                            + node.applyBytesMax();
            assertThat(2 * lengths).isLessThanOrEqualTo(budget.raftBytes());
        }
    }

    @Test
    void nodeAcceptsAllCommandsThatTheAccountAdmits() {
        for (MemoryBudget budget : budgets(HeapSource.BUDGET)) {
            long admitted =
                    MemoryAccount.of(budget, 2 << 20).bytesMax(MemoryKind.REQUESTS)
                            / RequestCost.of(100_000, 0)
                            * 100_000;
            Config node = nodeConfig(budget, 3);
            assertThat(node.proposalBytesMax()).isGreaterThan(admitted);
            assertThat(node.core().uncommittedBytesMax()).isGreaterThan(3 * admitted);
        }
    }

    @Test
    void sendQueueHoldsAWindowAndFitsRaftsShare() {
        for (MemoryBudget budget : budgets(HeapSource.BUDGET)) {
            Settings core = nodeConfig(budget, 3).core();
            long queued = NodeLimits.fit(TransportLimits.DEFAULT, budget).bufferBytesMax();
            assertThat(queued)
                    .isGreaterThan(core.windowBytesMax() + core.appendBytesMax())
                    .isLessThanOrEqualTo(budget.raftBytes() / 2);
        }
    }
}
