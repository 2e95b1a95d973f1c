package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.world.SessionCase;
import io.jangada.simtools.storage.RowTally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** A few seeds of scoreboard row 24. */
@Tag("long")
final class SessionRetryRowTest {
    @Test
    void everyRetryHasOneEffectAndEveryCaseIsReached() {
        RowTally tally = new RowTally();
        for (long seed : List.of(3L, 5L, 6L)) {
            SessionRetryRow.run(seed, tally);
        }
        SessionRetryRow.runFloods(tally);

        assertThat(tally.violations()).isEmpty();
        for (SessionCase each : SessionCase.values()) {
            assertThat(tally.of(each.label())).as(each.label()).isPositive();
        }
        assertThat(tally.of("cluster version raised")).isPositive();
        assertThat(new SessionRetryRow().passed(tally)).as("passes with too few retries").isFalse();
    }
}
