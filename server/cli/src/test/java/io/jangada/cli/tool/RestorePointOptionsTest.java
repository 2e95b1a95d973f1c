package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.server.config.StartupException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;

final class RestorePointOptionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "T12:00Z",
                "t12:00:00z",
                "T09:00-03",
                " 12:00:00+00:00",
                "T12:00:00,000+0000",
                " 12:00:00 UTC",
                " 12:00 gmt",
                " 12:00:00 +0000",
                " 17:30:00 +05:30",
                " 12:00:00.000 +0000 UTC",
                " 09:00:00 -0300 -03"
            })
    void acceptsTheUsualSpellingsOfAZone(String time) throws StartupException {
        assertThat(RestorePointOptions.parseTime("2030-01-31" + time))
                .isEqualTo(new RestorePoint.AtTime(Instant.parse("2030-01-31T12:00:00Z")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "01-31 12:00",
                "01-31 12:00 CST",
                "01-31 12:00 UTC+3",
                "02-30 12:00Z",
                "01-31 12:00 +2500"
            })
    void refusesAnAmbiguousOrImpossibleTime(String time) {
        assertThatThrownBy(() -> RestorePointOptions.parseTime("2030-" + time))
                .hasMessageContaining("a time with a zone");
    }
}
