package io.jangada.frontend.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Splitting chunked input into JSON objects. */
final class JsonSplitterTest {
    private static List<String> split(JsonSplitter splitter, String... chunks) {
        List<String> found = new ArrayList<>();
        for (String chunk : chunks) {
            ByteBuf data = Unpooled.copiedBuffer(chunk, UTF_8);
            while (data.isReadable()) {
                JsonSplitter.Text next = splitter.read(data, Integer.MAX_VALUE);
                if (next != null) {
                    found.add(next.utf8().toStringUtf8());
                }
            }
        }
        return found;
    }

    @Test
    void findsAndLimitsObjectsAtEveryChunkBoundary() {
        String longest = "{\"a\":[\"}\\\"]\"]}";
        String text = "{}" + longest + " {}";
        for (int at = 0; at <= text.length(); at++) {
            String[] chunks = {text.substring(0, at), text.substring(at)};
            assertThat(split(new JsonSplitter(longest.length(), 100), chunks))
                    .containsExactly("{}", longest, "{}");
            JsonSplitter narrow = new JsonSplitter(longest.length() - 1, 100);
            assertThat(split(narrow, chunks)).containsExactly("{}");
            assertThat(narrow.isTooLarge()).isTrue();
        }
    }

    @Test
    void keepsOnlyStartOfTooDeeplyNestedInput() {
        JsonSplitter splitter = new JsonSplitter(1 << 20, 100);
        assertThat(split(splitter, "[".repeat(100_000), "]".repeat(100_000), "{}")).isEmpty();
        assertThat(Objects.requireNonNull(splitter.takeRest()).utf8().size()).isEqualTo(1001);
        assertThat(splitter.takeRest()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"a, false", "\\u002B, false", "\\u0100, true", "€, true"})
    void countsAStringTwiceIfItIsBeyondLatin1(String last, boolean tooLarge) {
        JsonSplitter splitter = new JsonSplitter(1000, 100);
        var _ = split(splitter, "{\"a\":\"" + "a".repeat(80) + last + "\"}");
        assertThat(splitter.isTooLarge()).isEqualTo(tooLarge);
    }

    @Test
    void skippedInputYieldsNoObjectAndNoSizeError() {
        JsonSplitter splitter = new JsonSplitter(4, 100);
        splitter.discard();
        assertThat(split(splitter, "{}", "nonsense")).isEmpty();
        assertThat(splitter.takeRest()).isNull();
        assertThat(splitter.isTooLarge()).isFalse();
    }
}
