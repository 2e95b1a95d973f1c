package io.jangada.server.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class RangeStreamQuotaTest {
    private final RangeStreamQuota quota = new RangeStreamQuota(() -> 100);
    private final List<String> granted = new ArrayList<>();

    private RangeStreamQuota.Share share(String name) {
        return quota.newShare(() -> granted.add(name));
    }

    @Test
    void streamsWaitInTurnAndHoldNothingMeanwhile() {
        var first = share("first");
        var second = share("second");
        assertThat(first.resizeOrWait(60)).isTrue();
        assertThat(second.resizeOrWait(30)).isTrue();
        assertThat(second.resizeOrWait(50)).isFalse();
        assertThat(share("third").resizeOrWait(5)).isFalse();
        assertThat(granted).isEmpty();

        assertThat(first.resizeOrWait(45)).isTrue();
        assertThat(granted).containsExactly("second", "third");
    }

    @Test
    void endedStreamLeavesTheQueueAndReservesNothing() {
        var holder = share("holder");
        var ended = share("ended");
        holder.resizeOrWait(60);
        ended.resizeOrWait(60);
        share("next").resizeOrWait(40);
        ended.close();
        assertThat(granted).containsExactly("next");

        holder.close();
        ended.resizeOrWait(60);
        assertThat(share("last").resizeOrWait(60)).isTrue();
    }

    @Test
    void chunkAboveTheLimitIsAdmittedAlone() {
        var small = share("small");
        small.resizeOrWait(1);
        assertThat(share("large").resizeOrWait(500)).isFalse();
        small.close();
        assertThat(granted).containsExactly("large");
    }
}
