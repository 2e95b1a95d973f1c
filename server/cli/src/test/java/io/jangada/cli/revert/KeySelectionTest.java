package io.jangada.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.client.Range;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class KeySelectionTest {
    @ParameterizedTest
    @CsvSource({
        "/r/*/shop/, /r/pods/shop/a/b, true",
        "/r/*/shop/, /r/pods/shop, false",
        "/r/*/shop/, /r/pods/shop2/a, false",
        "/r/*/shop/, /r/group/crs/shop/a, false",
        "/r/**/shop/, /r/group/crs/shop/a, true",
        "/r/ns/shop, /r/ns/shop, true",
        "/r/ns/shop, /r/ns/shop2, false",
        "a/*, a/b, true",
        "a/*, a/b/c, false",
        "*.json, a.json, true",
        "*.json, a-json, false",
        "[a]\\E?|*, [a]\\E?|b, true",
        "a/, 'a/\n', true"
    })
    void matchesWholeLevels(String pattern, String key, boolean matches) {
        assertThat(
                        KeySelection.of(List.of(), List.of(pattern))
                                .contains(ByteString.copyFromUtf8(key)))
                .isEqualTo(matches);
    }

    @Test
    void prefixHasNoWildcard() {
        KeySelection keys = KeySelection.of(List.of("a*"), List.of("*/x"));
        assertThat(keys.contains(ByteString.copyFromUtf8("a*b"))).isTrue();
        assertThat(keys.contains(ByteString.copyFromUtf8("ab"))).isFalse();
    }

    @Test
    void readsEachKeyOnceAndInOrder() {
        assertThat(KeySelection.of(List.of("c", "a/b", "c"), List.of("a/*/x", "b")).ranges())
                .containsExactly(Range.prefix("a/"), Range.prefix("b"), Range.prefix("c"));
    }
}
