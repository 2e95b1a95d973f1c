package io.jangada.standby.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.List;

class RecordedCommandTest {
    @Test
    void keepsTheBytesThatBackupsHold() {
        List<Bytes> pieces = List.of(Bytes.utf8("a"), Bytes.utf8("bc"));
        RecordedCommand command =
                new RecordedCommand(Bytes.utf8("s"), true, 2, pieces, Bytes.utf8("xy"));
        Bytes recorded = Bytes.owned(HexFormat.of().parseHex("aa017301040201610262637879"));

        assertThat(command.encode()).isEqualTo(recorded);
        assertThat(RecordedCommand.decode(recorded)).isEqualTo(command);
    }
}
