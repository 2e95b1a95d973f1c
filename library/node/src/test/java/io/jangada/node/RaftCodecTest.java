package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

@NullUnmarked
class RaftCodecTest {
    @Test
    void hasTheBytesOfTheResultCodecs() {
        Bytes number = ResultCodec.ofLong().encode(-5L);
        Bytes text = ResultCodec.ofString().encode("maré");

        assertThat(RaftCodec.ofLong().encode(-5L)).isEqualTo(number);
        assertThat(RaftCodec.ofLong().decode(number)).isEqualTo(-5);
        assertThat(RaftCodec.ofString().encode("maré")).isEqualTo(text);
        assertThat(RaftCodec.ofString().decode(text)).isEqualTo("maré");
        assertThat(RaftCodec.ofString().encode("")).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void refusesWhatWouldLoseData() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftCodec.ofLong().decode(Bytes.owned(new byte[9])))
                .withMessageContaining("\"long\" cannot decode 9 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftCodec.ofString().decode(Bytes.owned(new byte[] {-1})));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftCodec.ofString().encode("\ud800"));
    }

    @Test
    void copiesAnArrayThatTheApplicationReuses() {
        byte[] array = {1};
        Bytes encoded = RaftCodec.<byte[]>of("raw", a -> a, a -> a).encode(array);
        array[0] = 2;

        assertThat(encoded.toArray()).containsExactly(1);
    }

    @Test
    void reportsEveryFailureOfAParserInOneShortLine() {
        List<RaftCodec.Conversion<String, String>> parsers =
                List.of(
                        _ -> null,
                        _ -> {
                            throw new IOException("input\n".repeat(1000));
                        },
                        _ -> {
                            throw new StackOverflowError();
                        });
        for (var parser : parsers) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftCodec.ofText("json", t -> t, parser).decode(Bytes.EMPTY))
                    .withMessageMatching("the codec \"json\" cannot decode 0 bytes: .{1,303}");
        }
    }

    @Test
    void limitsTheName() {
        assertThat(RaftCodec.<String>ofText("n".repeat(64), t -> t, t -> t).name()).hasSize(64);
        for (String name : List.of("", "a b", "n".repeat(65))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> RaftCodec.<String>ofText(name, t -> t, t -> t))
                    .withMessageContaining("1 to 64");
        }
    }

    @Test
    void commandNeedsTheHighestVersionThatDeclaresIt() {
        RaftCodec<Long> codec =
                RaftCodec.ofLong().withVersion(2, n -> n > 1).withVersion(5, n -> 10 / n == 1);

        assertThat(Stream.of(1L, 2L, 10L).map(codec::encode).map(codec::versionOf))
                .containsExactly(1, 2, 5);
        assertThatThrownBy(() -> codec.versionOf(codec.encode(0L)))
                .hasMessageContaining("cannot tell the version");
        assertThatThrownBy(() -> codec.withVersion(5, n -> true))
                .hasMessage("version must be from 6 to 999999999, was 5");
    }
}
