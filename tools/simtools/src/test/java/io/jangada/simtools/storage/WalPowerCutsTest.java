package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.disk.SimDisk.Fault;
import io.jangada.sim.internal.disk.SimDisk.Faults;
import io.jangada.sim.internal.disk.SimDisk.Kind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

final class WalPowerCutsTest {
    @Test
    void losesNothingAcknowledgedAtSampledCutPoints() {
        Tally tally = new Tally();
        List<Tally.Part> parts = new WalPowerCuts().parts();
        for (int i = 0; i < parts.size(); i += 11) {
            tally.runPart(parts.get(i));
        }
        assertThat(tally.violations()).isEmpty();
        assertThat(tally.of("boundaries")).isGreaterThan(35);
        assertThat(tally.of("images")).isGreaterThan(300).isEqualTo(tally.of("restarted"));
    }

    @Test
    @Tag("slow")
    void losesNothingAcknowledgedAtAnyCutPoint() {
        Tally tally = Cases.run(new WalPowerCuts().parts());
        assertThat(tally.of("restarted")).isEqualTo(tally.of("images"));
        // When the log is reset right after a write, too many sectors are pending to try every
        // subset.
        assertThat(tally.of("boundaries sampled")).isLessThan(5);
        assertThat(tally.of("images")).isGreaterThan(40_000);
    }

    /** Shows that the checks would catch a log that omits an fsync. */
    @Test
    void detectsIneffectiveFsync() {
        assertThat(violations((kind, file) -> dropFsync(kind, file.startsWith("segment"))))
                .anyMatch(violation -> violation.contains("after acknowledged"));
        assertThat(violations((kind, file) -> dropFsync(kind, file.equals("vote"))))
                .anyMatch(violation -> violation.contains("vote"));
        assertThat(violations((kind, _) -> dropFsync(Kind.FORCE, kind == Kind.FORCE_DIRECTORY)))
                .isNotEmpty();
    }

    private static Fault dropFsync(Kind kind, boolean now) {
        return kind == Kind.FORCE && now ? Fault.LOST : Fault.NONE;
    }

    private static List<String> violations(Faults faults) {
        Tally tally = new Tally();
        List<Tally.Part> parts = new WalPowerCuts(List.of(WalScript.LITTLE), faults).parts();
        for (int i = 0; tally.violationCount() == 0 && i < parts.size(); i++) {
            tally.runPart(parts.get(i));
        }
        return tally.violations();
    }
}
