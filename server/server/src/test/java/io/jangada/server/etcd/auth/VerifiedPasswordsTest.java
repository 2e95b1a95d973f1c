package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class VerifiedPasswordsTest {
    private int fullChecks;
    private long now;
    private final VerifiedPasswords passwords =
            new VerifiedPasswords(
                    (password, hash) -> {
                        fullChecks++;
                        return hash.equals("#" + password);
                    },
                    () -> now);

    @Test
    void checksRightPasswordOnceAMinute() {
        assertThat(passwords.matches("pw", "#pw")).isTrue();
        now += VerifiedPasswords.LIFETIME_NANOS - 1;
        assertThat(passwords.matches("pw", "#pw")).isTrue();
        assertThat(fullChecks).isEqualTo(1);
        now++;
        assertThat(passwords.matches("pw", "#pw")).isTrue();
        assertThat(fullChecks).isEqualTo(2);
    }

    @Test
    void checksWrongOrReplacedPasswordEveryTime() {
        assertThat(passwords.matches("pw", "#pw")).isTrue();
        for (int i = 0; i < 2; i++) {
            assertThat(passwords.matches("guess", "#pw")).isFalse();
            assertThat(passwords.matches("pw", "#new")).isFalse();
            assertThat(passwords.matches("wpw", "#p")).isFalse();
        }
        assertThat(fullChecks).isEqualTo(7);
    }

    @Test
    void dropsEntriesAtItsLimit() {
        for (int i = 0; i < VerifiedPasswords.ENTRIES_MAX; i++) {
            assertThat(passwords.matches("pw" + i, "#pw" + i)).isTrue();
        }
        assertThat(passwords.matches("pw0", "#pw0")).isTrue();
        assertThat(fullChecks).isEqualTo(VerifiedPasswords.ENTRIES_MAX + 1);
    }
}
