package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Stored hashes must outlive updates of the bcrypt library. These come from libxcrypt. */
final class PasswordHasherTest {
    private final PasswordHasher hasher = new PasswordHasher(4);

    private static String stored(String digest) {
        return Base64.getEncoder()
                .encodeToString(
                        ("$2a$04$abcdefghijklmnopqrstuu" + digest)
                                .getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void verifiesStoredHashes() {
        String hash = stored("2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW");
        assertThat(hasher.matches("secret", hash)).isTrue();
        assertThat(hasher.matches("Secret", hash)).isFalse();
        assertThat(hasher.matches("", stored("byCG3zY1GIXMyxfivm.ClDiInHzxjiq"))).isTrue();
    }

    /** Older releases of etcd hash a longer password by its start. */
    @Test
    void verifiesTheFirst72BytesOfALongPassword() {
        String hash = stored("bzadhGtS2zEF.gu0yd0opP6cVzb.e0i");
        assertThat(hasher.matches("x".repeat(71), hash)).isFalse();
        assertThat(hasher.matches("x".repeat(72), hash)).isTrue();
        assertThat(hasher.matches("x".repeat(300), hash)).isTrue();
        assertThat(hasher.matches("ç".repeat(40), stored("dRdBEHu5dmxFZFOjUPHcfZpKF5Xcc3W")))
                .isTrue();
    }
}
