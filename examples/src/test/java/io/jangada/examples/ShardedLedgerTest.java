package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ShardedLedgerTest {
    @Test
    void movesEveryShardAndLosesNoDeposit(@TempDir Path directory) throws IOException {
        List<String> out = new ArrayList<>();
        ShardedLedger.run(
                directory,
                FreePorts.free(4).stream().map(port -> "127.0.0.1:" + port).toList(),
                out::add);
        assertThat(out)
                .hasSize(5)
                .endsWith("the fourth host has the acknowledged balances of 40 accounts");
    }
}
