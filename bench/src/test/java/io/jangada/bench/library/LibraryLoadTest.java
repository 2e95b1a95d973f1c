package io.jangada.bench.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.bench.library.LibraryCluster.LibraryProduct;
import io.jangada.bench.report.LoadMeasurement;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;

final class LibraryLoadTest {
    /** Applies commands at once, but rejects the one with the number {@code refused}. */
    private record InstantCluster(CommandChecksum sum, long refused) implements LibraryCluster {
        @Override
        public void propose(byte[] command, Consumer<@Nullable String> done) {
            ByteBuffer bytes = ByteBuffer.wrap(command);
            if (bytes.getLong(0) == refused) {
                done.accept("REFUSED");
            } else {
                sum.add(bytes);
                Thread.startVirtualThread(() -> done.accept(null));
            }
        }

        @Override
        public void locateLeader() {}

        @Override
        public AppliedTotals applied(int member) {
            return sum.current();
        }

        @Override
        public void close() {}
    }

    @Test
    void failedProposalFailsRun() {
        LibraryLoad load =
                new LibraryLoad(new InstantCluster(new LibraryCluster.CommandChecksum(), 3));

        assertThatThrownBy(() -> load.run(1, 10))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a proposal failed: REFUSED");
    }

    @Test
    void countsEveryAcknowledgedEntry() throws InterruptedException {
        LibraryLoad load =
                new LibraryLoad(new InstantCluster(new LibraryCluster.CommandChecksum(), -1));

        LoadMeasurement measured = load.run(1, 1);

        assertThat(measured.operations()).isPositive().isEqualTo(load.verify());
    }

    @Test
    @Tag("slow")
    void threeRealMembersApplyEverything(@TempDir Path directory) throws Exception {
        try (LibraryCluster cluster = LibraryCluster.start(LibraryProduct.JANGADA, 1, directory)) {
            LibraryLoad load = new LibraryLoad(cluster);

            LoadMeasurement alone = load.run(1, 0.5);
            LoadMeasurement many = load.run(100, 0.5);

            assertThat(alone.operations()).isPositive();
            assertThat(many.operations()).isGreaterThanOrEqualTo(100);
            assertThat(load.verify()).isEqualTo(alone.operations() + many.operations());
        }
    }
}
