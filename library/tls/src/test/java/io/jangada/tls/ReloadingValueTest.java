package io.jangada.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;
import io.jangada.tls.internal.ReloadingValue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

final class ReloadingValueTest {
    /** A new owner or mode makes a file readable, but leaves its size and time as they are. */
    @Test
    void triesAFailedReloadAgainAndWarnsOnce(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("key"), "old");
        AtomicInteger failures = new AtomicInteger();
        ReloadingValue<String> value =
                new ReloadingValue<>(
                        List.of(file),
                        () -> {
                            if (failures.getAndDecrement() > 0) {
                                throw new IOException("permission denied");
                            }
                            return Files.readString(file);
                        });
        List<String> warnings = new ArrayList<>();
        Logger log = Logger.getLogger(ReloadingValue.class.getName());
        log.setFilter(
                line -> line.getLevel().equals(Level.WARNING) && !warnings.add(line.getMessage()));
        try {
            failures.set(2);
            Files.writeString(file, "renewed");
            assertThat(value.get()).isEqualTo("old");
            Await.until("the file is read again", () -> value.get().equals("renewed"));
        } finally {
            log.setFilter(null);
        }
        assertThat(warnings).singleElement().asString().endsWith("permission denied");
    }
}
