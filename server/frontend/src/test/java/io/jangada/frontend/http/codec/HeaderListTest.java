package io.jangada.frontend.http.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class HeaderListTest {
    private final HeaderList list = new HeaderList(true);

    @Test
    void answersAsNettysHeadersDo() {
        Http2Headers nettys = new DefaultHttp2Headers();
        for (Http2Headers headers : List.of(list, nettys)) {
            headers.add(":method", "POST").add(AsciiString.of(":path"), "/");
            for (int i = 0; i < 100; i++) {
                headers.add("name-" + i % 40, Integer.toString(i));
            }
        }
        assertThat(list)
                .hasToString(nettys.toString().replace("DefaultHttp2Headers", "HeaderList"));
        assertThat(list.method()).hasToString("POST");
        assertThat(list.path()).hasToString("/");
        for (String name : List.of("name-0", "name-39", "name-40")) {
            assertThat(list.contains(name)).isEqualTo(nettys.contains(name));
            assertThat(list.getLong(name, -1)).isEqualTo(nettys.getLong(name, -1));
            assertThat(list.getAll(AsciiString.of(name))).isEqualTo(nettys.getAll(name));
        }
        assertThat((CharSequence) list.getLast(AsciiString.of("name-1"))).hasToString("81");
        assertThat((CharSequence) list.getLast(AsciiString.of("name-40"))).isNull();
    }

    @ParameterizedTest
    @CsvSource({":path, /again", ":method, ''", ":unknown, a", "Upper, a", "a b, c", "'', a"})
    void rejectsAnInvalidField(String name, String value) {
        list.add(":path", "/");
        assertThatThrownBy(() -> list.add(name, value)).isInstanceOf(Http2Exception.class);
    }
}
