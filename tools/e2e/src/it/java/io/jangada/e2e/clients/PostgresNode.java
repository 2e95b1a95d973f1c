package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * PostgreSQL under Debian's Patroni. Its processes have their own PID namespace, so they all end
 * with the first one. That ends when its input does, at the latest with this JVM.
 */
final class PostgresNode implements AutoCloseable {
    /**
     * PostgreSQL refuses to run as root. Each line of the input restarts Patroni alone. A child
     * reads it, because only a shell that waits for one reaps a PostgreSQL that has stopped.
     */
    private static final String SCRIPT =
            """
            [ "$PATRONI_ETCD3_HOSTS" ] || unset PATRONI_ETCD3_HOSTS
            while :; do
                setpriv --reuid=postgres --regid=postgres --init-groups patroni patroni.yml &
                sh -c 'read -r line' || exit 0
                kill $! && wait $!
                echo restarted
            done
            """;

    private final String name;
    private final Path folder;
    private final Path programs;
    private final List<String> endpoints;
    private final List<Integer> ports = FreePorts.free(2);
    private @Nullable TestProcess initProcess;

    /**
     * @param folder a directory that contains patroni.yml and that the user postgres can write to
     * @param programs the directory of PostgreSQL's programs
     * @param endpoints the endpoints of the members that store the primary; none for those in
     *     patroni.yml
     */
    PostgresNode(String name, Path folder, Path programs, List<String> endpoints) {
        this.name = name;
        this.folder = folder;
        this.programs = programs;
        this.endpoints = endpoints;
    }

    /** Starts or restarts the node. */
    void start() {
        String control = "127.0.0.1:" + ports.getFirst();
        String database = "127.0.0.1:" + ports.getLast();
        initProcess =
                TestProcess.start(
                        folder.resolve(name + ".log"),
                        List.of(
                                "env",
                                "--chdir=" + folder,
                                "PATRONI_NAME=" + name,
                                "PATRONI_ETCD3_HOSTS=" + String.join(",", endpoints),
                                "PATRONI_RESTAPI_LISTEN=" + control,
                                "PATRONI_RESTAPI_CONNECT_ADDRESS=" + control,
                                "PATRONI_POSTGRESQL_LISTEN=" + database,
                                "PATRONI_POSTGRESQL_CONNECT_ADDRESS=" + database,
                                "PATRONI_POSTGRESQL_BIN_DIR=" + programs,
                                "PATRONI_POSTGRESQL_DATA_DIR=" + folder.resolve(name),
                                "PATRONI_POSTGRESQL_PGPASS=" + folder.resolve(name + ".pass"),
                                "unshare",
                                "--pid",
                                "--ipc",
                                "--fork",
                                "--mount-proc",
                                "sh",
                                "-c",
                                SCRIPT));
    }

    /** Does what {@code systemctl restart patroni} does, and returns when the old one has ended. */
    void restartPatroni() throws IOException {
        int before = log().length();
        OutputStream input = requireNonNull(initProcess).process.getOutputStream();
        input.write('\n');
        input.flush();
        Await.until("Patroni ends", () -> log().indexOf("restarted\n", before) >= 0);
    }

    String log() {
        return requireNonNull(initProcess).log();
    }

    /** SIGKILL to Patroni and all of PostgreSQL at one moment; waits until they are gone. */
    void kill() {
        if (initProcess != null) {
            initProcess.handle().children().forEach(ProcessHandle::destroyForcibly);
            assertThat(initProcess.awaitExit()).isNotZero();
        }
    }

    /**
     * Returns whether Patroni reports this role: {@code primary}, or {@code replica} for a running
     * replica.
     */
    boolean hasRole(String role) {
        URI page = URI.create("http://127.0.0.1:" + ports.getFirst() + "/" + role);
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(page).timeout(Duration.ofSeconds(5)).build();
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException unreachable) {
            return false;
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    void awaitRole(String role, Duration limit) {
        assertThat(Await.within(limit, Await.spaced(() -> hasRole(role))))
                .as(() ->
                        "%s is %s within %s; it printed last:%n%s"
                                .formatted(
                                        name,
                                        role,
                                        limit,
                                        initProcess == null ? "" : initProcess.logTail()))
                .isTrue();
    }

    /** Runs SQL and returns the exit status and the output, which has values only. */
    ExitResult sql(String statement) {
        String psql = programs.resolve("psql").toString();
        String port = ports.getLast().toString();
        return TestProcess.run(
                folder,
                List.of(
                        psql,
                        "-XAtqc",
                        statement,
                        "-h",
                        "127.0.0.1",
                        "-p",
                        port,
                        "-U",
                        "postgres"));
    }

    @Override
    public void close() {
        if (initProcess != null) {
            initProcess.closeInput();
            initProcess.awaitExit();
        }
    }
}
