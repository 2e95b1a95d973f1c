package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SimpleTokensTest {
    private final SimpleTokens tokens = new SimpleTokens();

    private Login add(String user, long nanos) {
        Login token = new Login(Long.toString(nanos), "token", user, "hash", nanos);
        tokens.add(token);
        return token;
    }

    @Test
    void ordersTokensByTheirLastUse() {
        Login first = add("ann", 1);
        Login second = add("ann", 2);
        first.lastUsedNanos = 5;
        assertThat(tokens.leastRecentlyUsed("ann")).isSameAs(second);

        second.lastUsedNanos = 7;
        assertThat(tokens.leastRecentlyUsed("ann")).isSameAs(first);
        tokens.remove(first);
        assertThat(tokens.leastRecentlyUsed("ann")).isSameAs(second);
        tokens.remove(second);
        assertThat(tokens.users()).isEmpty();
    }

    @Test
    void examinesOnlyTheFrontOfAUsersQueue() {
        Login front = add("bob", 5);
        for (int i = 0; i < 1_000; i++) {
            add("bob", 10L + i).lastUsedNanos = 0; // Only a walk would see this time.
        }

        assertThat(tokens.leastRecentlyUsed("bob")).isSameAs(front);
    }
}
