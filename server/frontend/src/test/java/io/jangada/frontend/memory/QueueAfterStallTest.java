package io.jangada.frontend.memory;

import static io.jangada.frontend.memory.MemoryKind.UPLOADS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The order in which uploads are served once one of them has stalled. */
final class QueueAfterStallTest {
    private static final long MIB = 1 << 20;

    private long nowNanos;
    private final MemoryAccount account = new MemoryAccount(128 * MIB, "", () -> nowNanos);
    private final List<Integer> granted = new ArrayList<>();

    private List<Reservation> startUploads(int count, long bytes) {
        return IntStream.range(0, count).mapToObj(i -> startUpload(i, bytes)).toList();
    }

    private Reservation startUpload(int number, long bytes) {
        Reservation upload = account.newClient().newReservation(UPLOADS);
        boolean _ = upload.resizeOrWait(bytes, () -> granted.add(number));
        return upload;
    }

    private static List<Reservation> holders(List<Reservation> uploads) {
        return uploads.stream().filter(upload -> upload.bytes() > 0).toList();
    }

    private void stallHolders(List<Reservation> uploads) {
        nowNanos += 3_000_000_000L;
        for (Reservation holder : holders(uploads)) {
            holder.close();
        }
    }

    @Test
    void burstOfLargerUploadsPassesHundredsOfStalledOnesInOneRound() {
        List<Reservation> stalled = startUploads(300, MIB);
        for (int round = 0; round < 3; round++) {
            List<Reservation> burst = startUploads(40, 3 * MIB / 2);
            stallHolders(stalled);
            while (!holders(burst).isEmpty()) {
                holders(burst).forEach(Reservation::close);
            }
            assertThat(burst).allMatch(upload -> upload.closed);
        }
    }

    @Test
    void oldestAndNewestTakeTurns() {
        List<Reservation> uploads = startUploads(6, account.totalBytes());
        for (int i = 0; i < 5; i++) {
            stallHolders(uploads);
        }
        assertThat(granted).containsExactly(5, 1, 4, 2, 3);
    }

    @Test
    void orderIsFairAgainOnceTheQueueWasEmpty() {
        List<Reservation> stalled = startUploads(2, account.totalBytes());
        stallHolders(stalled);
        stalled.forEach(Reservation::close);
        granted.clear();
        startUploads(5, account.totalBytes()).forEach(Reservation::close);
        assertThat(granted).containsExactly(1, 2, 3, 4);
    }
}
