package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

class ConfigTest {
    private static final ServerId SELF = new ServerId(1);
    private static final Settings CORE = Settings.of(100, 1000);

    @Test
    void errorsNameTheSettingAndItsValue() {
        Config config = Config.of(SELF, Members.of(SELF), CORE);

        assertThatIllegalStateException()
                .isThrownBy(() -> Config.of(SELF, Members.of(new ServerId(2)), CORE))
                .withMessage("members must contain self (1) or be Members.NONE, was [2]");
        assertThatIllegalStateException()
                .isThrownBy(() -> config.withRequestTimeout(5))
                .withMessageStartingWith("requestTimeout must be longer than")
                .withMessageEndingWith("was 5 ns");
        assertThatIllegalStateException()
                .isThrownBy(() -> config.withFlightRecorder(100))
                .withMessageStartingWith("blackBoxBytes")
                .withMessageEndingWith("was 100");
        assertThatIllegalStateException()
                .isThrownBy(() -> new SnapshotPolicy(1, 1, 1, -1, 0, 1, 1))
                .withMessage("keepBytes must not be negative, was -1");
    }
}
