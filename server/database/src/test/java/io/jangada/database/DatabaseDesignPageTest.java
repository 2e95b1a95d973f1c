package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Checks the format versions and type numbers in {@code database/DESIGN.md} against the encoders.
 */
final class DatabaseDesignPageTest {
    private static final long QUOTA = 1 << 20;
    private static final Put PUT = Put.of(Key.of("k"), Value.EMPTY);

    private static final Fork FORK = new Fork(1, 0, History.Cause.FOUNDED, 0, Fork.Jump.NONE, 0);

    private static final List<Command> COMMANDS =
            List.of(
                    PUT,
                    DeleteRange.of(KeyRange.ALL),
                    new Txn(List.of(), List.of(), List.of()),
                    new Compact(1),
                    new LeaseGrant(1, 1),
                    new LeaseRevoke(1, 0),
                    new LeaseKeeper(1),
                    new LeaseCheckpoint(1, List.of()),
                    new Disarm(),
                    FORK);

    private static final List<AuthCommand> AUTH_COMMANDS =
            List.of(
                    new AuthCommand.Enable(),
                    new AuthCommand.Disable(),
                    new AuthCommand.AddUser("u", "h"),
                    new AuthCommand.DeleteUser("u"),
                    new AuthCommand.ChangePassword("u", "h"),
                    new AuthCommand.GrantRole("u", "r"),
                    new AuthCommand.RevokeRole("u", "r"),
                    new AuthCommand.AddRole("r"),
                    new AuthCommand.DeleteRole("r"),
                    new AuthCommand.GrantPermission(
                            "r", new Permission(KeyRange.ALL, Permission.Type.READ)),
                    new AuthCommand.RevokePermission("r", KeyRange.ALL));

    @Test
    void documentedCommandTagsMatchEncoding() throws IOException {
        assertThat(COMMANDS).hasSameSizeAs(Command.class.getPermittedSubclasses());
        assertThat(AUTH_COMMANDS).hasSameSizeAs(AuthCommand.class.getPermittedSubclasses());
        List<List<String>> encoded = new ArrayList<>();
        COMMANDS.forEach(command -> encoded.add(tags(command, Commands.encode(command, QUOTA))));
        List.of(new LeaseRevoke(1, 1, 1), new LeaseCheckpoint(1, List.of(), 1))
                .forEach(command -> encoded.add(tags(command, Commands.encode(command, QUOTA))));
        AUTH_COMMANDS.forEach(command -> encoded.add(tags(command, Commands.encode(command))));
        Bytes withCaller = Commands.withCaller(new Caller("u", 1), Commands.encode(PUT, QUOTA));
        encoded.add(List.of("" + withCaller.at(0), "", "`Caller`"));

        assertThat(table("| version | type | command |", 3))
                .containsExactlyInAnyOrderElementsOf(encoded);
    }

    @Test
    void documentedSnapshotVersionsMatchEncoding() throws IOException {
        assertThat(table("| version | first record |", 2))
                .containsExactly(
                        List.of(
                                snapshotVersionAfter(Commands.encode(PUT, QUOTA)),
                                "header without lease fields"),
                        List.of(
                                snapshotVersionAfter(Commands.encode(new LeaseGrant(1, 1), QUOTA)),
                                "header with lease fields"),
                        List.of(
                                snapshotVersionAfter(Commands.encode(new AuthCommand.AddRole("r"))),
                                "auth record, followed by a header of version 1 or 2"),
                        List.of(
                                snapshotVersionAfter(
                                        Commands.encode(
                                                new Txn(
                                                        List.of(),
                                                        List.of(
                                                                Put.of(Key.of("z"), Value.EMPTY),
                                                                PUT),
                                                        List.of()),
                                                QUOTA)),
                                "event order records, followed by a snapshot of version 1 to 3"),
                        List.of(
                                snapshotVersionAfter(Commands.encode(FORK, QUOTA)),
                                "the histories, followed by a header of version 1 or 2"));
    }

    private static List<String> tags(Object command, Bytes entry) {
        return List.of(
                "" + entry.at(0), "" + entry.at(1), "`" + command.getClass().getSimpleName() + "`");
    }

    private static String snapshotVersionAfter(Bytes entry) {
        Database database = new Database();
        database.clusterVersionRaised(2);
        Result _ = database.apply(1, entry);
        try (StoreImage snapshot = database.snapshot()) {
            return "" + Objects.requireNonNull(snapshot.next()).at(Integer.BYTES);
        }
    }

    /**
     * The first {@code columns} cells of each row of the table whose header starts with {@code
     * header}.
     */
    private static List<List<String>> table(String header, int columns) throws IOException {
        return Files.readAllLines(Path.of("DESIGN.md")).stream()
                .dropWhile(line -> !line.startsWith(header))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line ->
                        Arrays.stream(line.split("\\|", -1))
                                .skip(1)
                                .limit(columns)
                                .map(String::strip)
                                .toList())
                .toList();
    }
}
