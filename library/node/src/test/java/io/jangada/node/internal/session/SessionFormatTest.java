package io.jangada.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionId;
import io.jangada.raft.Bytes;
import io.jangada.testing.Fuzz;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** The bytes of session commands and of the table in a snapshot. */
class SessionFormatTest {
    private static final SessionId ID = new SessionId(3, 4);
    private static final String OPEN = "01" + "000003e8";
    private static final String CLOSE = "03" + longs(3, 4);

    /** The fingerprint is the start of the SHA-256 of "abc". */
    private static final String REQUEST = "02" + longs(3, 4, 6, 5) + "ba7816bf8f01cfea" + "616263";

    private static final String CACHED = longs(5, 8, 1) + "01aa" + "00000002bbcc";
    private static final String UNCACHED = longs(6, 9, 2) + "00" + "ffffffff";
    private static final String TABLE = session(3, 9, 2) + CACHED + UNCACHED + session(4, 4, 0);

    private static String longs(long... values) {
        StringBuilder hex = new StringBuilder();
        for (long value : values) {
            hex.append(HexFormat.of().toHexDigits(value));
        }
        return hex.toString();
    }

    /** A session with the nonce 4, an idle timeout of a second, and 5 as first incomplete. */
    private static String session(long index, long lastUsedIndex, int requests) {
        return longs(index, 4)
                + "000003e8"
                + longs(lastUsedIndex, 5)
                + HexFormat.of().toHexDigits(requests);
    }

    private static Bytes bytes(String hex) {
        return Bytes.owned(HexFormat.of().parseHex(hex));
    }

    @Test
    void commandsKeepTheirFormat() {
        Bytes abc = Bytes.utf8("abc");
        assertFormat(SessionCommand.Open.of(Duration.ofMillis(999).plusNanos(1)), OPEN);
        assertFormat(SessionCommand.Request.of(new RequestId(ID, 6, 5), abc, abc), REQUEST);
        assertFormat(
                SessionCommand.Request.of(new RequestId(ID, 6, 5), abc, abc).ordered(),
                "04" + REQUEST.substring(2));
        assertFormat(new SessionCommand.Close(ID), CLOSE);
    }

    private static void assertFormat(SessionCommand command, String hex) {
        assertThat(HexFormat.of().formatHex(command.encode().toArray())).isEqualTo(hex);
        assertThat(SessionCommand.decode(bytes(hex))).isEqualTo(command);
    }

    @Test
    void malformedCommandsDecodeToNull() {
        assertThat(
                        List.of(
                                "",
                                "05",
                                OPEN + "00",
                                "0100000000",
                                "02" + longs(3, 4, 6, 5),
                                "02" + longs(3, 4, 2000, 5, 0),
                                "03" + longs(3)))
                .allSatisfy(hex -> assertThat(SessionCommand.decode(bytes(hex))).isNull());
    }

    @Test
    void tableKeepsItsFormat() {
        SessionTable table = new SessionTable();
        table.open(ID, 1000);
        table.open(new SessionId(4, 4), 1000);
        table.all().forEach(each -> table.use(each, each.id.index(), 5));
        Session session = table.all().iterator().next();
        table.use(session, 9, 5);
        table.remember(session, 6, new AppliedRequest(9, 2, Bytes.EMPTY, null));
        table.remember(session, 5, new AppliedRequest(8, 1, bytes("aa"), bytes("bbcc")));
        assertThat(HexFormat.of().formatHex(ByteQueue.join(table.encode()).toArray()))
                .isEqualTo(TABLE);
    }

    @Test
    void rejectsMalformedTables() {
        assertRejected(TABLE + "00", "it is truncated");
        assertRejected(session(4, 4, 0) + session(3, 3, 0), "the sessions are out of order");
        assertRejected(session(3, 9, 0) + session(4, 9, 0), "two sessions share a log index");
        assertRejected(session(3, 9, -1), "negative");
        assertRejected(session(3, 9, 2) + UNCACHED + CACHED, "a request is out of order");
        assertRejected(session(3, 9, 1) + longs(1029), "outside the window");
        assertRejected(session(3, 9, 2) + CACHED + longs(6, 8), "two requests share a log index");
        assertRejected(session(3, 9, 1) + longs(5, 8, 1) + "21", "invalid length");
        assertRejected(session(3, 9, 1) + longs(5, 8, 1) + "007fffffff", "invalid length");
    }

    private static void assertRejected(String hex, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new SessionTable().restore(bytes(hex)))
                .withMessageStartingWith("the snapshot's session table is malformed")
                .withMessageContaining(why);
    }

    /** Whatever a decoder accepts is encoded to the same bytes again. */
    @Test
    @Tag("fuzz")
    void fuzzedBytesAreRejectedOrKept() {
        Fuzz fuzz = new Fuzz();
        List<String> commands = List.of(OPEN, REQUEST, CLOSE);
        SessionTable table = new SessionTable();
        while (fuzz.nextRound()) {
            Bytes encoded = mutate(fuzz, commands.get(fuzz.random().nextInt(commands.size())));
            SessionCommand command = SessionCommand.decode(encoded);
            if (command != null) {
                assertThat(command.encode()).isEqualTo(encoded);
            }
            Bytes snapshot = mutate(fuzz, TABLE);
            try {
                table.restore(snapshot);
                assertThat(ByteQueue.join(table.encode())).isEqualTo(snapshot);
            } catch (IllegalArgumentException malformed) {
                assertThat(malformed).hasMessageContaining("session table is malformed");
            }
        }
    }

    private static Bytes mutate(Fuzz fuzz, String hex) {
        return Bytes.owned(fuzz.mutate(bytes(hex).toArray(), 0));
    }
}
