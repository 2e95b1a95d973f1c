package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.StateMemory;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** When a simple token expires. Its TTL here is five minutes from its last use. */
final class AuthTokensTest {
    private final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    private long index;
    private long minutes;
    private AuthTokens tokens = startMember(0);

    AuthTokensTest() {
        apply(
                new AuthCommand.AddUser("root", "his"),
                new AuthCommand.AddUser("ann", "hers"),
                new AuthCommand.GrantRole("root", "root"),
                new AuthCommand.Enable());
    }

    /**
     * Returns the tokens of a newly started member whose wall clock is {@code ahead} minutes fast.
     */
    private AuthTokens startMember(long ahead) {
        return new AuthTokens(
                () -> auth,
                null,
                Duration.ofMinutes(5),
                () -> TimeUnit.MINUTES.toNanos(minutes),
                () -> Instant.EPOCH.plus(Duration.ofMinutes(minutes + ahead)));
    }

    private void apply(AuthCommand... commands) {
        for (AuthCommand command : commands) {
            assertThat(auth.apply(command)).isNull();
            tokens.dropInvalidated();
        }
    }

    private String applyLogin(Bytes login) {
        tokens.applyLogin(login, ++index);
        return AuthTokens.token(login, index);
    }

    private boolean isValidAt(long minute, String token) {
        minutes = minute;
        return tokens.caller(token) != null;
    }

    @Test
    void useExtendsToken() {
        String token = applyLogin(tokens.newLoginEntry("ann"));
        assertThat(isValidAt(5, token)).isTrue();
        assertThat(isValidAt(10, token)).isTrue();
        assertThat(isValidAt(16, token)).isFalse();
    }

    @Test
    void restartPreservesRemainingTtl() {
        Bytes first = tokens.newLoginEntry("ann");
        Bytes second = tokens.newLoginEntry("ann");
        minutes = 4;
        tokens = startMember(0);
        String one = applyLogin(first);
        String other = applyLogin(second);
        tokens.markCaughtUp();
        assertThat(isValidAt(5, one)).isTrue();
        assertThat(isValidAt(6, other)).isFalse();
    }

    @Test
    void indexSuffixAloneIsNotValid() {
        String token = applyLogin(tokens.newLoginEntry("ann"));
        assertThat(isValidAt(0, "-" + token.substring(1))).isFalse();
        assertThat(isValidAt(0, token)).isTrue();
    }

    @Test
    void issuerClockAheadDoesNotExtendToken() {
        assertThat(isValidAt(6, applyLogin(startMember(60).newLoginEntry("ann")))).isFalse();
    }

    @Test
    void caughtUpMemberIgnoresIssuerClock() {
        tokens.markCaughtUp();
        assertThat(isValidAt(5, applyLogin(startMember(-60).newLoginEntry("ann")))).isTrue();
    }

    @Test
    void recreatingUserDoesNotReviveToken() {
        String annToken = applyLogin(tokens.newLoginEntry("ann"));
        String rootToken = applyLogin(tokens.newLoginEntry("root"));
        apply(new AuthCommand.DeleteUser("ann"), new AuthCommand.AddUser("ann", "hers"));
        assertThat(isValidAt(0, annToken)).isFalse();
        assertThat(isValidAt(0, rootToken)).isTrue();
    }

    @Test
    void callThatHasResolvedItsTokenNoticesItsEnd() {
        Supplier<@Nullable Caller> ann = tokens.resolve(applyLogin(tokens.newLoginEntry("ann")));
        Supplier<@Nullable Caller> root = tokens.resolve(applyLogin(tokens.newLoginEntry("root")));

        apply(new AuthCommand.DeleteUser("ann"), new AuthCommand.AddUser("ann", "hers"));
        assertThat(ann.get()).isNull();
        assertThat(root.get()).isEqualTo(new Caller("root", auth.revision()));
        minutes = 6;
        assertThat(root.get()).isNull();
    }

    @Test
    void reenablingAuthDoesNotReviveToken() {
        String before = applyLogin(tokens.newLoginEntry("ann"));
        apply(new AuthCommand.Disable());
        String meanwhile = applyLogin(tokens.newLoginEntry("ann"));
        apply(new AuthCommand.Enable());
        assertThat(isValidAt(0, before)).isFalse();
        assertThat(isValidAt(0, meanwhile)).isFalse();
    }

    @Test
    void ignoresLoginEntryWithoutTime() {
        byte[] entry = Bytes.utf8("?abcdefghijklmnopann").toArray();
        entry[0] = (byte) 0xA3;
        assertThat(AuthTokens.isLoginEntry(Bytes.owned(entry))).isTrue();
        assertThat(isValidAt(0, applyLogin(Bytes.owned(entry)))).isFalse();
    }

    @Test
    void rootReplacesItsLeastRecentlyUsedTokenWhenMemoryIsShort() {
        MemoryAccount account = new MemoryAccount(1 << 10, "", () -> 0);
        StateMemory memory = new StateMemory(account);
        tokens.chargeTo(memory);
        String oldest = applyLogin(tokens.newLoginEntry("root"));
        minutes = 1;
        for (int i = 0; i < 2 * AuthTokens.ROOT_TOKENS_KEPT; i++) {
            String _ = applyLogin(tokens.newLoginEntry("root"));
        }
        minutes = 2;
        assertThat(tokens.bytesNeededFor("root")).isZero();
        assertThat(isValidAt(2, applyLogin(tokens.newLoginEntry("root")))).isTrue();
        assertThat(isValidAt(2, oldest)).isFalse();
        memory.refresh();
        assertThat(account.usedBytes(MemoryKind.STATE))
                .isEqualTo(AuthTokens.ROOT_TOKENS_KEPT * StateCosts.ofToken("root"));
    }

    @Test
    void tokensExpireWithoutAFurtherLogin() {
        String _ = applyLogin(tokens.newLoginEntry("ann"));
        assertThat(tokens.bytesNeededFor("ann")).isPositive();
        minutes = 6;
        assertThat(tokens.dropExpired()).isTrue();
        assertThat(tokens.bytesNeededFor("ann")).isZero();
    }

    @Test
    void expiryKeepsATokenThatWasUsedMeanwhile() {
        String used = applyLogin(tokens.newLoginEntry("ann"));
        String _ = applyLogin(tokens.newLoginEntry("ann"));
        assertThat(isValidAt(4, used)).isTrue();

        minutes = 6;
        assertThat(tokens.dropExpired()).isTrue();
        assertThat(tokens.isExpiryDue()).isFalse();
        assertThat(isValidAt(6, used)).isTrue();
    }

    @Test
    void expiryIsDueOnlyWhenTheOldestTokenMayHaveEnded() {
        Bytes login = tokens.newLoginEntry("ann");
        minutes = 4;
        tokens = startMember(0);
        String _ = applyLogin(login);
        assertThat(tokens.isExpiryDue()).isFalse();

        minutes = 7;
        assertThat(tokens.isExpiryDue()).isTrue();
        assertThat(tokens.dropExpired()).isTrue();
        assertThat(tokens.isExpiryDue()).isFalse();
    }
}
