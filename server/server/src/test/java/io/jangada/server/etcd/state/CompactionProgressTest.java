package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class CompactionProgressTest {
    private final CompactionProgress progress = new CompactionProgress();
    private final List<Long> answered = new ArrayList<>();

    private void await(long revision) {
        progress.whenDeleted(revision, () -> answered.add(revision));
    }

    @Test
    void answersEachWaiterOnceItsRevisionIsReached() {
        List.of(9L, 5L, 5L, 0L).forEach(this::await);
        progress.markDeleted(-1);
        assertThat(answered).isEmpty();

        progress.markDeleted(5);
        assertThat(answered).containsExactly(0L, 5L, 5L);

        progress.markDeleted(12);
        assertThat(answered).containsExactly(0L, 5L, 5L, 9L);
    }

    @Test
    void answersAtOnceIfTheHistoryIsAlreadyDeleted() {
        progress.markDeleted(5);
        await(5);
        await(6);
        assertThat(answered).containsExactly(5L);
    }
}
