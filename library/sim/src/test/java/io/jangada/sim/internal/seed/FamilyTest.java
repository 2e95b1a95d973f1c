package io.jangada.sim.internal.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.seed.Family;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the names by which the command line and seed files select a family. */
final class FamilyTest {
    @ParameterizedTest
    @CsvSource({
        "bit-rot, rot",
        "stale-leader, stale",
        "leader-churn, succession",
        "high-term-stale-log, ahead",
        "reconfigure-after-election, heirs",
        "rejoin-after-compaction, outdated",
        "leader-with-learners, audience",
        "voter-swap-in-partition, replacement",
        "snapshot-inside-log, unheard",
        "lease-expiry-race, impatient",
        "lost-writes, lies"
    })
    void displayNameAndAliasSelectSameFamily(String displayName, String alias) {
        Family family = Family.of(displayName);

        assertThat(Family.of(alias)).isSameAs(family);
        assertThat(family.displayName()).isEqualTo(displayName);
        assertThat(family.word()).isEqualTo(alias);
    }

    @ParameterizedTest
    @EnumSource
    void noNameSelectsAnotherFamily(Family family) {
        assertThat(Family.of(family.displayName())).isSameAs(family);
        assertThat(Family.of(family.word())).isSameAs(family);
    }
}
