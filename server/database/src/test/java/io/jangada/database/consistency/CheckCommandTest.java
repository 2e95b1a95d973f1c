package io.jangada.database.consistency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.Database;
import io.jangada.database.consistency.CheckCommand.Disarm;
import io.jangada.database.consistency.CheckCommand.Report;
import io.jangada.database.consistency.CheckCommand.Request;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Stream;

/** Tests the stored format of the commands of a check, and the bound on their queue. */
class CheckCommandTest {
    @Test
    void commandsHaveTheDocumentedFormat() {
        assertFormat(new Request(true), "a70101");
        assertFormat(new Disarm(9), "a7030000000000000009");
        assertFormat(
                new Report(1, new ServerId(2), new StateHash(3, 4, 5)),
                "a702%016x%016x%016x%016x%016x".formatted(1, 2, 3, 4, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a7", "a701", "a7010000", "a70200", "a70300", "a70400"})
    void rejectsUnknownTypeOrWrongSize(String hex) {
        assertThatThrownBy(() -> CheckCommand.decode(bytes(hex)))
                .isInstanceOf(MalformedCommand.class);
    }

    @Test
    void fullInboxDropsCommandsButNotARestore() {
        CheckInbox inbox = new CheckInbox();
        for (int index = 1; index <= 2 * CheckInbox.CAPACITY; index++) {
            inbox.add(index, new Disarm(0), new Database()::snapshot);
        }

        inbox.addRestore();
        inbox.addRestore();

        assertThat(Stream.generate(inbox::poll).takeWhile(Objects::nonNull).toList())
                .hasSize(CheckInbox.CAPACITY + 1)
                .endsWith(new CheckInbox.Restored());
    }

    @Test
    void closedInboxTakesNoSnapshot() {
        CheckInbox inbox = new CheckInbox();
        inbox.close();

        inbox.add(1, new Request(true), new Database()::snapshot);

        assertThat(inbox.poll()).isNull();
    }

    private static void assertFormat(CheckCommand command, String hex) {
        assertThat(command.encode()).isEqualTo(bytes(hex));
        assertThat(CheckCommand.decode(bytes(hex))).isEqualTo(command);
    }

    private static Bytes bytes(String hex) {
        return Bytes.owned(HexFormat.of().parseHex(hex));
    }
}
