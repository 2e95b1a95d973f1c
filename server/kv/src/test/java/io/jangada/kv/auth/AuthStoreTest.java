package io.jangada.kv.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

/** Tests authorization, and the commands that change users and roles. */
final class AuthStoreTest {
    private final AuthStore auth = new AuthStore(AuthStore.State.INITIAL);
    private final Authorizer authorizer = new Authorizer(() -> auth);
    private final Store store = Store.inMemory();

    private void applyAll(AuthCommand... commands) {
        for (AuthCommand each : commands) {
            assertThat(auth.apply(each)).as("%s", each).isNull();
        }
    }

    /** Enables authentication with root and a user who may read [a, c) and write [b, d). */
    private void enableAuth() {
        applyAll(
                new AuthCommand.AddUser("root", "r"),
                new AuthCommand.GrantRole("root", "root"),
                new AuthCommand.AddRole("some"),
                new AuthCommand.GrantPermission(
                        "some", new Permission(keyRange("a", "c"), Permission.Type.READ)),
                new AuthCommand.GrantPermission(
                        "some", new Permission(keyRange("b", "d"), Permission.Type.WRITE)),
                new AuthCommand.AddUser("ann", "h"),
                new AuthCommand.GrantRole("ann", "some"),
                new AuthCommand.Enable());
    }

    private static KeyRange keyRange(String from, String to) {
        return KeyRange.of(Key.of(from), Key.of(to));
    }

    private Caller caller(String name) {
        return new Caller(name, auth.revision());
    }

    private @Nullable Refusal check(String user, Command command) {
        return authorizer.check(caller(user), command, store);
    }

    private static Put put(String key) {
        return Put.of(Key.of(key), Value.of("x"));
    }

    @Test
    void permitsEverythingWhileAuthIsDisabled() {
        assertThat(authorizer.check(Caller.ANONYMOUS, put("a"), store)).isNull();
        assertThat(auth.checkRoot(Caller.ANONYMOUS)).isNull();
    }

    @Test
    void rolePermitsOnlyItsKeyRanges() {
        enableAuth();
        assertThat(check("ann", put("b"))).isNull();
        assertThat(check("ann", put("a"))).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("ann", put("d"))).isEqualTo(Refusal.PERMISSION_DENIED);
        Put reading = new Put(Key.of("c"), Value.of("x"), 0, true, false, false);
        assertThat(check("ann", reading))
                .as("reading the previous value")
                .isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("ann", DeleteRange.of(keyRange("b", "d")))).isNull();
        assertThat(check("ann", DeleteRange.of(keyRange("b", "e")))).isNotNull();
        assertThat(check("ann", new DeleteRange(keyRange("b", "d"), true))).isNotNull();
        assertThat(authorizer.checkOperation(caller("ann"), Range.of(keyRange("a", "c")), store))
                .isNull();
        assertThat(authorizer.checkOperation(caller("ann"), Range.of(keyRange("a", "d")), store))
                .isNotNull();
        assertThat(authorizer.checkWatch(caller("ann"), keyRange("a", "d"))).isNotNull();
        assertThat(check("ann", new Compact(1))).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("root", new Compact(1))).isNull();
        assertThat(check("root", put("z"))).isNull();
        assertThat(check("ghost", put("b"))).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("", put("b"))).isEqualTo(Refusal.USER_EMPTY);
    }

    @Test
    void checksEveryPartOfTransaction() {
        enableAuth();
        Compare compared =
                Compare.of(KeyRange.of(Key.of("c")), Compare.Target.MOD, Compare.Relation.EQUAL, 0);
        assertThat(check("ann", new Txn(List.of(compared), List.of(), List.of()))).isNotNull();
        assertThat(check("ann", new Txn(List.of(), List.of(put("b")), List.of()))).isNull();
        assertThat(check("ann", new Txn(List.of(), List.of(), List.of(put("a"))))).isNotNull();
        Txn inner = new Txn(List.of(), List.of(put("a")), List.of());
        assertThat(check("ann", new Txn(List.of(), List.of(inner), List.of()))).isNotNull();
    }

    @Test
    void usingLeaseNeedsWritePermissionOnItsKeys() {
        enableAuth();
        store.apply(new LeaseGrant(7, 10), Long.MAX_VALUE);
        store.apply(new Put(Key.of("a"), Value.EMPTY, 7, false, false, false), Long.MAX_VALUE);
        Put attached = new Put(Key.of("b"), Value.EMPTY, 7, false, false, false);
        assertThat(check("ann", attached)).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("ann", new LeaseRevoke(7, 0))).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(check("root", new LeaseRevoke(7, 0))).isNull();
        assertThat(authorizer.check(Caller.ANONYMOUS, new LeaseRevoke(7, 3), store))
                .as("a member revokes an expired lease")
                .isNull();
    }

    @Test
    void rejectsCallerAuthenticatedBeforeAuthChange() {
        enableAuth();
        Caller known = caller("ann");
        assertThat(authorizer.check(known, put("b"), store)).isNull();
        applyAll(new AuthCommand.AddUser("bob", ""));
        assertThat(authorizer.check(known, put("b"), store)).isEqualTo(Refusal.OLD_AUTH_REVISION);
    }

    @Test
    void rootCheckIgnoresAuthRevision() {
        enableAuth();
        Caller root = caller("root");
        Caller ann = caller("ann");
        assertThat(auth.checkRoot(root)).isNull();
        applyAll(new AuthCommand.AddRole("another"));
        assertThat(auth.checkRoot(root)).isNull();
        assertThat(auth.checkRoot(ann)).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(auth.checkRoot(Caller.ANONYMOUS)).isEqualTo(Refusal.USER_EMPTY);
    }

    @Test
    void userWithoutPasswordCannotBeGivenOne() {
        applyAll(
                new AuthCommand.AddUser("ann", ""),
                new AuthCommand.AddUser("bob", "b"),
                new AuthCommand.ChangePassword("ann", "one"),
                new AuthCommand.ChangePassword("bob", "another"));
        assertThat(auth.state().users().values())
                .extracting(AuthStore.User::hash)
                .containsExactly("", "another");
    }

    @Test
    void enabledAuthNeedsAndProtectsRoot() {
        assertThat(auth.apply(new AuthCommand.Enable())).isEqualTo(Refusal.NO_ROOT_USER);
        applyAll(new AuthCommand.AddUser("root", ""));
        assertThat(auth.apply(new AuthCommand.Enable())).isEqualTo(Refusal.NO_ROOT_ROLE);
        assertThat(auth.isEnabled()).isFalse();
        applyAll(new AuthCommand.GrantRole("root", "root"), new AuthCommand.Enable());
        long revision = auth.revision();
        applyAll(new AuthCommand.Enable());
        assertThat(auth.revision()).as("already enabled").isEqualTo(revision);
        for (AuthCommand command :
                List.of(
                        new AuthCommand.DeleteUser("root"),
                        new AuthCommand.RevokeRole("root", "root"),
                        new AuthCommand.DeleteRole("root"))) {
            assertThat(auth.apply(command)).isEqualTo(Refusal.INVALID_AUTH_MANAGEMENT);
        }
        applyAll(new AuthCommand.Disable(), new AuthCommand.DeleteUser("root"));
    }

    @Test
    void rejectsMissingDuplicateAndInvalidNames() {
        applyAll(new AuthCommand.AddUser("ann", ""), new AuthCommand.AddRole("some"));
        Permission all = new Permission(KeyRange.ALL, Permission.Type.READWRITE);
        assertThat(auth.apply(new AuthCommand.AddUser("", "h"))).isEqualTo(Refusal.USER_EMPTY);
        assertThat(auth.apply(new AuthCommand.AddUser("ann", "h"))).isEqualTo(Refusal.USER_EXISTS);
        assertThat(auth.apply(new AuthCommand.AddRole(""))).isEqualTo(Refusal.ROLE_EMPTY);
        assertThat(auth.apply(new AuthCommand.AddRole("some"))).isEqualTo(Refusal.ROLE_EXISTS);
        assertThat(auth.apply(new AuthCommand.GrantRole("x", "some")))
                .isEqualTo(Refusal.USER_NOT_FOUND);
        assertThat(auth.apply(new AuthCommand.GrantRole("ann", "x")))
                .isEqualTo(Refusal.ROLE_NOT_FOUND);
        assertThat(auth.apply(new AuthCommand.RevokeRole("ann", "some")))
                .isEqualTo(Refusal.ROLE_NOT_GRANTED);
        assertThat(auth.apply(new AuthCommand.GrantPermission("x", all)))
                .isEqualTo(Refusal.ROLE_NOT_FOUND);
        assertThat(auth.apply(new AuthCommand.RevokePermission("some", KeyRange.ALL)))
                .isEqualTo(Refusal.PERMISSION_NOT_GRANTED);
        for (KeyRange none :
                List.of(keyRange("b", "a"), KeyRange.of(Key.EMPTY), KeyRange.from(Key.EMPTY))) {
            Permission permission = new Permission(none, Permission.Type.READ);
            assertThat(auth.apply(new AuthCommand.GrantPermission("some", permission)))
                    .as("%s", none)
                    .isEqualTo(Refusal.INVALID_AUTH_MANAGEMENT);
        }
    }

    @Test
    void deletingRoleRevokesItFromUsers() {
        enableAuth();
        applyAll(new AuthCommand.DeleteRole("some"), new AuthCommand.AddRole("some"));
        assertThat(Objects.requireNonNull(auth.state().users().get("ann")).roles()).isEmpty();
        assertThat(check("ann", put("b"))).isEqualTo(Refusal.PERMISSION_DENIED);
    }

    @Test
    void permissionReplacesOneForSameRange() {
        enableAuth();
        applyAll(
                new AuthCommand.GrantPermission(
                        "some", new Permission(keyRange("b", "d"), Permission.Type.READ)));
        assertThat(check("ann", put("b"))).isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(authorizer.checkOperation(caller("ann"), Range.of(keyRange("a", "d")), store))
                .isNull();
        assertThat(auth.state().permissions().get("some")).hasSize(2);
    }

    @Test
    void watchersNeedANewCheckOnlyAfterAChangeThatCanRestrictReads() {
        AuthStore users = new AuthStore(AuthStore.State.INITIAL);
        Authorizer watchGuard = new Authorizer(() -> users);
        long checked = watchGuard.readRestrictedRevision();
        for (AuthCommand harmless :
                List.<AuthCommand>of(
                        new AuthCommand.AddUser("root", "a"),
                        new AuthCommand.GrantRole("root", "root"),
                        new AuthCommand.AddUser("ann", "a"),
                        new AuthCommand.ChangePassword("ann", "b"),
                        new AuthCommand.AddRole("r"),
                        new AuthCommand.GrantRole("ann", "r"),
                        new AuthCommand.GrantPermission(
                                "r", new Permission(KeyRange.ALL, Permission.Type.READ)))) {
            assertThat(users.apply(harmless)).isNull();
            assertThat(watchGuard.readRestrictedRevision()).isEqualTo(checked);
        }
        assertThat(new AuthStore(users.state()).readRestrictedRevision())
                .as("after a restore")
                .isGreaterThan(checked);
        for (AuthCommand restricting :
                List.<AuthCommand>of(
                        new AuthCommand.Enable(),
                        new AuthCommand.GrantPermission(
                                "r", new Permission(KeyRange.ALL, Permission.Type.WRITE)),
                        new AuthCommand.RevokePermission("r", KeyRange.ALL),
                        new AuthCommand.RevokeRole("ann", "r"),
                        new AuthCommand.DeleteRole("r"),
                        new AuthCommand.DeleteUser("ann"))) {
            assertThat(users.apply(restricting)).isNull();
            assertThat(watchGuard.readRestrictedRevision()).isEqualTo(users.revision());
        }
    }
}
