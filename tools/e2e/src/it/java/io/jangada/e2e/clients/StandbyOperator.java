package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import java.util.List;
import java.util.stream.Stream;

/** Runs {@code jangada standby} as an operator does in a migration. */
final class StandbyOperator {
    private final List<String> flags;

    /** The flags name the standby, and identify root. */
    StandbyOperator(String... flags) {
        this.flags = List.of(flags);
    }

    void awaitFollowing() {
        Await.sparingly(
                "the standby follows", () -> run("status").out().contains("state: following"));
    }

    void verify() {
        ExitResult verified = run("verify");
        assertThat(verified.out()).contains("equal at revision");
        assertThat(verified.status()).isZero();
    }

    /** The source's writers go on meanwhile. */
    void promote() {
        takeOver("promote");
    }

    void switchOver() {
        takeOver("switchover");
    }

    private void takeOver(String action) {
        ExitResult result = run(action);
        assertThat(result.status()).as(result.out()).isZero();
        assertThat(run("status").out()).contains("state: promoted");
    }

    private ExitResult run(String action) {
        return JangadaCommand.runClient(
                Stream.concat(Stream.of("standby", action), flags.stream()).toArray(String[]::new));
    }
}
