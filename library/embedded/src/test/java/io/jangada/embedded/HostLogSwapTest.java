package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class HostLogSwapTest extends HostTestBase {
    @Test
    void refusesAnotherHostsLogUntilItsOwnIsBack() throws IOException {
        for (String address : List.of(a, b)) {
            start(address);
            host(address).createGroup(1, List.of(address)).join();
            add(address, 1, 5);
            stop(address);
        }
        Path log = directory(a).resolve("log");
        Path own = Files.move(log, directory(b).resolve("saved"));
        Files.move(directory(b).resolve("log"), log);

        assertThatThrownBy(() -> start(a)).hasMessageContaining("belongs to another host");
        assertThatThrownBy(() -> OfflineTools.verifyGroup(directory(a), 1))
                .hasMessageContaining("belongs to another host");

        Files.move(log, directory(b).resolve("log"));
        Files.move(own, log);
        start(a);
        assertThat(add(a, 1, 1)).isEqualTo(6);
    }
}
