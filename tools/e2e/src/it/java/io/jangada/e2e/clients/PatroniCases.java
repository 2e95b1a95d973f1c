package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;
import io.jangada.e2e.support.RootShell;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Debian's Patroni stores the PostgreSQL primary in Jangada and replaces a killed primary, as it
 * does with a real etcd. It logs in as a user with access to its own keys only.
 */
abstract class PatroniCases {
    private static final Path CONFIGURATION = Path.of("src", "it", "clients", "patroni.yml");

    /** Not under {@code target}, because the user postgres may have no access to the repository. */
    @TempDir private Path folder;

    @Test
    void killedPrimaryIsReplaced() throws IOException {
        try (RootShell shell = RootShell.open(folder, ":", "patroni")) {
            Path programs = prepare(shell, folder);
            enableAuth(CLUSTER.client());
            try (PostgresNode one = node("one", programs);
                    PostgresNode two = node("two", programs)) {
                one.start();
                two.start();
                Await.sparingly(
                        "a primary", () -> one.hasRole("primary") || two.hasRole("primary"));
                boolean first = one.hasRole("primary");
                failOver(first ? one : two, first ? two : one);
            }
        }
    }

    /** Prepares {@code folder} for nodes, and returns the directory of PostgreSQL's programs. */
    static Path prepare(RootShell shell, Path folder) throws IOException {
        shell.runIfAllowed("ls /usr/lib/postgresql/*/bin/postgres");
        shell.runIfAllowed("unshare --pid --ipc --fork --mount-proc true");
        Files.copy(CONFIGURATION, folder.resolve("patroni.yml"));
        shell.run("chown -R postgres: " + folder);
        return Path.of(shell.run("ls -d /usr/lib/postgresql/*/bin | sort -V | tail -n 1").strip());
    }

    /** Creates the user that patroni.yml names, and enables authentication. */
    static void enableAuth(Client client) {
        Users users = client.users();
        users.add("root", "secret");
        users.grantRole("root", "root");
        users.add("patroni", "pw");
        users.addRole("keeper");
        users.grant(
                "keeper",
                new Permission(Range.prefix("/service/jangada/"), Permission.Type.READWRITE));
        users.grantRole("patroni", "keeper");
        users.enable();
    }

    private PostgresNode node(String name, Path programs) {
        return new PostgresNode(name, folder, programs, CLUSTER.endpoints());
    }

    private static void failOver(PostgresNode primary, PostgresNode replica) {
        replica.awaitRole("replica", Await.TIMEOUT);
        assertPrints("", primary, "create table kept (number int); insert into kept values (1)");
        // PostgreSQL replicates asynchronously.
        Await.sparingly(
                "the row at the replica", () -> replica.sql("table kept").out().equals("1\n"));

        int leader = CLUSTER.awaitLeader();
        primary.kill();
        CLUSTER.kill(leader);
        CLUSTER.start(leader);
        replica.awaitRole("primary", Await.TIMEOUT);
        // Patroni reports the new role before PostgreSQL has finished the promotion.
        Await.sparingly(
                "the new primary accepts writes",
                () -> replica.sql("select pg_is_in_recovery()").out().equals("f\n"));
        assertPrints("1\n", replica, "table kept");
        assertPrints("", replica, "insert into kept values (2)");
        CLUSTER.awaitServing(leader);

        primary.start();
        primary.awaitRole("replica", Await.TIMEOUT);
        Await.sparingly("both rows", () -> primary.sql("table kept").out().equals("1\n2\n"));
        assertThat(primary.sql("insert into kept values (3)").out()).contains("read-only");
    }

    private static void assertPrints(String output, PostgresNode node, String statement) {
        assertThat(node.sql(statement)).as("%s", statement).isEqualTo(new ExitResult(output, 0));
    }
}
