package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class ConsoleSessionsTest {
    private static final ServerId SELF = new ServerId(1);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    private long nanos;
    private final ConsoleSessions sessions =
            new ConsoleSessions(new SecureRandom(), () -> nanos, IDLE_NANOS, () -> {});

    ConsoleSessionsTest() {
        List.of(
                        new AuthCommand.AddUser("root", "hash"),
                        new AuthCommand.AddUser("ann", "hash"),
                        new AuthCommand.GrantRole("root", "root"),
                        new AuthCommand.Enable())
                .forEach(this::apply);
    }

    private void apply(AuthCommand command) {
        assertThat(auth.apply(command)).isNull();
        sessions.endInvalidated(auth.state());
    }

    private boolean isValid(String token) {
        return sessions.caller(token, auth.state()) != null;
    }

    @Test
    void endsWhenUnusedAndAtItsLifetime() {
        String unused = sessions.open(SELF, "ann", "hash");
        String used = sessions.open(SELF, "ann", "hash");
        for (; nanos <= ConsoleSessions.LIFETIME_NANOS; nanos += IDLE_NANOS) {
            assertThat(isValid(used)).isTrue();
            assertThat(sessions.hasEnded(unused).getAsBoolean()).isEqualTo(nanos > IDLE_NANOS);
        }
        assertThat(isValid(used)).isFalse();
    }

    @Test
    void atTheLimitAUserDisplacesOnlyItsOwnSessions() {
        String root = sessions.open(SELF, "root", "hash");
        String first = sessions.open(SELF, "ann", "hash");
        nanos++;
        for (int i = 2; i < ConsoleSessions.SESSIONS_MAX; i++) {
            sessions.open(SELF, "ann", "hash");
        }
        assertThat(sessions.hasEnded(first).getAsBoolean()).isFalse();

        assertThat(isValid(sessions.open(SELF, "ann", "hash"))).isTrue();

        assertThat(isValid(first)).isFalse();
        assertThat(isValid(root)).isTrue();
    }

    @Test
    void nameWithoutTheSecretOnlySignsOut() {
        String token = sessions.open(SELF, "ann", "hash");
        String name = token.substring(0, token.lastIndexOf(':'));
        assertThat(List.of(name, name + ":", name + ":00")).noneMatch(this::isValid);

        assertThat(sessions.close(SELF, name)).isTrue();

        assertThat(isValid(token)).isFalse();
    }

    @Test
    void undoneChangeRevivesNoSession() {
        String token = sessions.open(SELF, "ann", "hash");
        apply(new AuthCommand.ChangePassword("ann", "other"));
        apply(new AuthCommand.ChangePassword("ann", "hash"));
        assertThat(isValid(token)).isFalse();
    }
}
