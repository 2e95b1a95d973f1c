package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.etcd.state.SimpleTokens.SimpleToken;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

final class SimpleTokensTest {
    private final SimpleTokens tokens = new SimpleTokens();

    private SimpleToken add(String user, long nanos) {
        SimpleToken token = new SimpleToken(Long.toString(nanos), "token", user, "hash", nanos);
        tokens.add(token);
        return token;
    }

    @Test
    void ordersTokensByTheirLastUse() {
        SimpleToken first = add("ann", 1);
        SimpleToken second = add("ann", 2);
        first.lastUsedNanos = 5;
        assertThat(tokens.leastRecentlyUsed("ann")).isSameAs(second);
        second.lastUsedNanos = 7;
        assertThat(tokens.findUnusedSince(5)).isNull();
        assertThat(tokens.findUnusedSince(6)).isSameAs(first);
        tokens.remove(first);
        assertThat(tokens.findUnusedSince(8)).isSameAs(second);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 10_000})
    void examinesNoUnrelatedToken(int others) {
        for (int i = 0; i < others; i++) {
            add("bob", 10L + i).lastUsedNanos = 0; // Only a walk would see this time.
        }
        SimpleToken own = add("ann", 5);
        assertThat(tokens.findUnusedSince(5)).isNull();
        List<SimpleToken> tested = new ArrayList<>();
        assertThat(tokens.ofUsers(token -> tested.add(token) && token.user.equals("ann")))
                .containsExactly(own);
        assertThat(tested).hasSize(2);
    }
}
