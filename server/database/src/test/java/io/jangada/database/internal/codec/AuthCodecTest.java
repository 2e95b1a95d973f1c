package io.jangada.database.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.Commands;
import io.jangada.database.Database;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Put;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.util.List;

/** Tests the encoding of auth commands in log entries, and of users and roles in snapshots. */
class AuthCodecTest {
    private static final KeyRange SOME = KeyRange.of(Key.of("a"), Key.of("c"));

    /** One command of every kind, in an order in which all succeed. */
    private static final List<AuthCommand> ALL =
            List.of(
                    new AuthCommand.AddUser("root", "hash"),
                    new AuthCommand.GrantRole("root", "root"),
                    new AuthCommand.AddRole("reader"),
                    new AuthCommand.AddRole("ponte é mar"),
                    new AuthCommand.GrantPermission(
                            "reader", new Permission(SOME, Permission.Type.READ)),
                    new AuthCommand.GrantPermission(
                            "reader",
                            new Permission(KeyRange.of(Key.of("x")), Permission.Type.READWRITE)),
                    new AuthCommand.RevokePermission("reader", KeyRange.of(Key.of("x"))),
                    new AuthCommand.DeleteRole("ponte é mar"),
                    new AuthCommand.AddUser("ana", ""),
                    new AuthCommand.AddUser("rui", "other"),
                    new AuthCommand.ChangePassword("rui", "another"),
                    new AuthCommand.GrantRole("rui", "reader"),
                    new AuthCommand.GrantRole("ana", "reader"),
                    new AuthCommand.RevokeRole("ana", "reader"),
                    new AuthCommand.DeleteUser("ana"),
                    new AuthCommand.Enable(),
                    new AuthCommand.Disable());

    private final Database database = new Database();

    @Test
    void commandsRoundTripAndRejectTruncation() {
        assertThat(ALL.stream().map(Object::getClass).distinct())
                .hasSize(AuthCommand.class.getPermittedSubclasses().length);
        for (AuthCommand command : ALL) {
            Bytes whole = Commands.encode(command);
            assertThat(AuthCodec.decode(whole)).isEqualTo(command);
            for (int size = 1; size < whole.size(); size++) {
                Bytes cut = whole.slice(0, size);
                assertThatThrownBy(() -> AuthCodec.decode(cut))
                        .isInstanceOf(MalformedCommand.class);
            }
        }
    }

    @Test
    void encodingWithCallerEqualsPrefixingTheCaller() {
        Put put = Put.of(Key.of("a"), Value.of("1".repeat(300)));
        Bytes command = Commands.encode(put, 1 << 20);
        for (Caller caller : List.of(Caller.ANONYMOUS, new Caller("joão", 200))) {
            Bytes entry = Commands.encode(caller, put, 1 << 20);
            assertThat(entry).isEqualTo(Commands.withCaller(caller, command));
            assertThat(AuthCodec.callerOf(entry)).isEqualTo(caller);
            assertThat(AuthCodec.commandOf(entry)).isEqualTo(command);
        }
    }

    @Test
    void authStateSurvivesSnapshotRoundTrip() {
        for (AuthCommand command : ALL) {
            assertThat(apply(command)).isEqualTo(new Result.Done(1));
            Bytes image = bytes(database);
            Database loaded = load(image);
            assertThat(loaded.auth().state()).isEqualTo(database.auth().state());
            assertThat(bytes(loaded)).isEqualTo(image);
        }
        assertThat(database.auth().revision()).isEqualTo(1 + ALL.size());
    }

    /**
     * A flipped bit may yield another valid auth state, whose snapshot must then equal the input.
     */
    @Test
    void bitFlipIsRejectedOrRoundTrips() {
        ALL.forEach(this::apply);
        byte[] image = bytes(database).toArray();
        int refused = 0;
        int loaded = 0;
        for (int at = 0; at < image.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] flipped = image.clone();
                flipped[at] ^= (byte) (1 << bit);
                try {
                    Database other = load(Bytes.owned(flipped));
                    assertThat(bytes(other).toArray()).as("byte %d", at).isEqualTo(flipped);
                    loaded++;
                } catch (IllegalArgumentException malformed) {
                    refused++;
                }
            }
        }
        assertThat(refused).isPositive();
        assertThat(loaded).isPositive();
    }

    @Test
    void callerIsAuthorizedWhenCommandIsApplied() {
        ALL.subList(0, ALL.size() - 1).forEach(this::apply);
        long revision = database.auth().revision();
        Bytes put = Commands.encode(Put.of(Key.of("a"), Value.of("1")), 1 << 20);
        assertThat(database.apply(1, put)).isEqualTo(Refusal.USER_EMPTY);
        assertThat(database.apply(1, Commands.withCaller(new Caller("rui", revision), put)))
                .isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(database.apply(1, Commands.withCaller(new Caller("root", revision - 1), put)))
                .isEqualTo(Refusal.OLD_AUTH_REVISION);
        assertThat(database.store().revision()).isEqualTo(1);
        assertThat(database.apply(1, Commands.withCaller(new Caller("root", revision), put)))
                .isInstanceOf(Result.PutResult.class);
        assertThat(database.store().range(io.jangada.kv.Range.of(KeyRange.ALL)))
                .isInstanceOfSatisfying(
                        Result.RangeResult.class,
                        all ->
                                assertThat(all.kvs())
                                        .extracting(KeyValue::key)
                                        .containsExactly(Key.of("a")));
        Bytes disable = Commands.encode(new AuthCommand.Disable());
        assertThat(database.apply(1, Commands.withCaller(new Caller("rui", revision), disable)))
                .isEqualTo(Refusal.PERMISSION_DENIED);
        assertThat(database.auth().isEnabled()).isTrue();
    }

    private Result apply(AuthCommand command) {
        Caller root = new Caller("root", database.auth().revision());
        return database.apply(1, Commands.withCaller(root, Commands.encode(command)));
    }

    private static Database load(Bytes image) {
        Database loaded = new Database();
        Loader loader = loaded.restorer();
        loader.take(image);
        loader.end();
        return loaded;
    }

    private static Bytes bytes(Database database) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Image image = database.snapshot()) {
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                all.writeBytes(piece.toArray());
            }
        }
        return Bytes.owned(all.toByteArray());
    }
}
