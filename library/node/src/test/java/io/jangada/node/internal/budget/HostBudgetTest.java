package io.jangada.node.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class HostBudgetTest {
    private static final long POOL_BYTES = 1 << 20;
    private static final long SECOND = 1_000_000_000;

    private final HostBudget host = new HostBudget(4 * POOL_BYTES, 1 << 20, 1 << 20);

    private long fill() {
        MemoryShare share = new MemberBudget(host).proposals;
        long taken = 0;
        while (taken <= POOL_BYTES && share.hasRoomFor(1024)) {
            share.charge(1024);
            taken += 1024;
        }
        return taken;
    }

    @Test
    void eachMemberGetsHalfOfWhatIsFree() {
        assertThat(List.of(fill(), fill(), fill()))
                .containsExactly(POOL_BYTES / 2, POOL_BYTES / 4, POOL_BYTES / 8);
    }

    @Test
    void oneOversizedItemLeavesTheOthersTheirMinimum() {
        MemoryShare first = new MemberBudget(host).proposals;
        assertThat(first.hasRoomFor(2 * POOL_BYTES)).isTrue();
        first.charge(2 * POOL_BYTES);

        assertThat(new MemberBudget(host).proposals.hasRoomFor(POOL_BYTES)).isFalse();
        assertThat(fill()).isEqualTo(MemoryShare.MINIMUM_BYTES);
    }

    @Test
    void closedMemberHoldsNothing() {
        MemberBudget member = new MemberBudget(host);
        member.open();
        member.unwritten.charge(100);
        assertThat(host.freeBytes()).isEqualTo(4 * POOL_BYTES - HostBudget.MEMBER_BYTES - 100);

        member.close();
        member.close();
        member.unwritten.release(100);

        assertThat(host.freeBytes()).isEqualTo(4 * POOL_BYTES);
        assertThat(member.unwritten.hasRoomFor(1)).isFalse();
    }

    @Test
    void membersDivideTheRateEvenlyWhateverTheSizeOfTheirPieces() {
        MemberBudget budget = new MemberBudget(host);
        List<SharedRate.Share> shares =
                List.of(budget.newSnapshotShare(), budget.newSnapshotShare());
        long[] pieces = {1024, SharedRate.STEP_BYTES_MIN};
        long[] moved = new long[2];
        for (long now = 0; now < 20 * SECOND; now += SECOND / 100) {
            for (int i = 0; i < 2; i++) {
                while (moved[i] < 20 << 20 && shares.get(i).tryAcquire(now)) {
                    shares.get(i).consumePiece(pieces[i]);
                    moved[i] += pieces[i];
                }
            }
        }

        assertThat(moved[0]).isBetween(9L << 20, 11L << 20);
        assertThat(moved[1]).isBetween(9L << 20, 11L << 20);
    }

    @Test
    void stalledMembersLeaveAQuarterFree() {
        for (int i = 0; i < 50; i++) {
            MemberBudget member = new MemberBudget(host);
            member.setStalled(true);
            while (member.proposals.hasRoomFor(POOL_BYTES / 16)) {
                member.proposals.charge(POOL_BYTES / 16);
            }
            assertThat(member.proposals.mustRelease()).isFalse();
        }
        assertThat(fill()).isEqualTo(POOL_BYTES / 8);
    }
}
