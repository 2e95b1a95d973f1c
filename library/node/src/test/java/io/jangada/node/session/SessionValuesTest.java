package io.jangada.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ids and the ready codecs. */
class SessionValuesTest {
    private static final SessionId SESSION = new SessionId(26, -2);

    @Test
    void sessionIdIsThirtyTwoHexDigits() {
        assertThat(SESSION).hasToString("000000000000001afffffffffffffffe");
        assertThat(SessionId.parse("000000000000001AFFFFfffffffffffe")).isEqualTo(SESSION);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "000000000000001afffffffffffffffe0", "+00000000000001afffffffffffffffe"})
    void rejectsMalformedSessionId(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SessionId.parse(text))
                .withMessage("a session id must be 32 hexadecimal digits");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0|0|sequence must be positive, was 0",
                "5|0|firstIncomplete must be from 1 to 5 for sequence 5, was 0",
                "5|6|firstIncomplete must be from 1 to 5 for sequence 5, was 6",
                "1025|1|firstIncomplete must be from 2 to 1025 for sequence 1025, was 1"
            })
    void rejectsRequestIdOutsideTheWindow(long sequence, long firstIncomplete, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RequestId(SESSION, sequence, firstIncomplete))
                .withMessage(message);
    }

    @Test
    void readyCodecsKeepTheirFormats() {
        assertFormat(ResultCodec.ofString(), "é", (byte) 0xc3, (byte) 0xa9);
        assertFormat(ResultCodec.ofLong(), 258L, new byte[] {0, 0, 0, 0, 0, 0, 1, 2});
        assertFormat(ResultCodec.ofBytes(), Bytes.utf8("a"), (byte) 'a');
    }

    private static <R> void assertFormat(ResultCodec<R> codec, R result, byte... bytes) {
        assertThat(codec.encode(result).toArray()).isEqualTo(bytes);
        assertThat(codec.decode(Bytes.owned(bytes))).isEqualTo(result);
    }
}
