package io.jangada.frontend.http;

import static io.jangada.frontend.http.FileDescriptorBudget.clientShare;
import static io.jangada.frontend.http.FileDescriptorBudget.peerShare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class FileDescriptorBudgetTest {
    @ParameterizedTest
    @ValueSource(longs = {768, 900, 2_000, 65_000, Long.MAX_VALUE})
    void leavesRoomForTheFilesOfTwoEngines(long free) {
        assertThat(free - clientShare(free) - peerShare(free)).isGreaterThan(2 * 256);
    }

    @ParameterizedTest
    @CsvSource({"100, 34, 16", "900, 216, 108", "4000, 2000, 1000", "16000, 11000, 1000"})
    void dividesTheRestBetweenClientsAndPeers(long free, long clients, long peers) {
        assertThat(clientShare(free)).isEqualTo(clients);
        assertThat(peerShare(free)).isEqualTo(peers);
    }
}
