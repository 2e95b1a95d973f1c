package io.jangada.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.Image;
import io.jangada.node.Seed;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;

final class BackupImageTest {
    private static final Bytes PIECE = Bytes.owned(new byte[16 << 20]);

    private long left;

    private long read(long stateBytes) throws IOException {
        left = stateBytes;
        Image state =
                () -> {
                    int size = (int) Math.min(left, PIECE.size());
                    left -= size;
                    return size == 0 ? null : PIECE.slice(0, size);
                };
        return BlockingCall.run(
                "the backup",
                Duration.ofMinutes(1),
                call -> {
                    long bytes = 0;
                    try (Image image = new BackupImage(state, call, _ -> {})) {
                        for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                            bytes += piece.size();
                        }
                    }
                    return bytes;
                });
    }

    @Test
    void failsOnceTheStateIsTooLargeForARestore() throws IOException {
        assertThat(read(Seed.STATE_BYTES_MAX)).isEqualTo(Seed.STATE_BYTES_MAX);
        assertThatThrownBy(() -> read(Seed.STATE_BYTES_MAX + 1))
                .hasMessageContaining("larger than the 64 GiB that a restore takes");
    }
}
