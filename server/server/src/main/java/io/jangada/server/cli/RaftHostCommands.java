package io.jangada.server.cli;

import io.jangada.embedded.internal.admin.HostBackupDirectory;
import io.jangada.embedded.internal.remote.AdminRequest;
import io.jangada.embedded.internal.remote.AdminRequest.Kind;
import io.jangada.embedded.internal.remote.AdminRow;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The commands of {@code jangada raft} that need a {@code RaftHost}. */
@SuppressWarnings("SystemOut")
abstract class RaftHostCommands {
    private static final String YES =
            "Destroy the data. Without it, the command only shows what it would destroy.";

    @Command(
            name = "host-status",
            description = {
                "Prints a RaftHost's totals, and each group that has failed, is missing, has no"
                        + " leader or has too few working replicas.",
                "Exits with 0 only if the host is healthy."
            })
    int hostStatus(
            @Mixin RaftEndpoint endpoint,
            @Option(
                            names = "--ready",
                            description =
                                    "Exit with 0 if the host can serve requests, if only for some"
                                            + " of its groups.")
                    boolean ready)
            throws StartupException {
        List<AdminRow> rows;
        try {
            rows = endpoint.fetch(Kind.HOST_STATUS);
        } catch (IOException failure) {
            throw RaftEndpoint.refusal(failure);
        }
        if (endpoint.printsJson()) {
            endpoint.print(rows, /* asFields= */ false);
        } else {
            endpoint.print(rows.subList(0, 1), /* asFields= */ true);
            if (rows.size() > 1) {
                System.out.println();
                endpoint.print(rows.subList(1, rows.size()), /* asFields= */ false);
            }
        }
        return Boolean.parseBoolean(rows.getFirst().cells().get(ready ? "ready" : "healthy"))
                ? 0
                : 1;
    }

    @Command(
            name = "create",
            description = "Creates a group with a voter on each of the RaftHosts.")
    void create(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            arity = "1..*",
                            paramLabel = "HOST",
                            description = "Peer addresses of the hosts.")
                    List<String> hosts)
            throws StartupException {
        endpoint.run(Kind.CREATE_GROUP, hosts.toArray());
    }

    @Command(name = "reopen", description = "Starts a RaftHost's failed replica of a group again.")
    void reopen(@Mixin RaftEndpoint endpoint) throws StartupException {
        endpoint.run(Kind.REOPEN_GROUP);
    }

    @Command(name = "delete", description = "Deletes a group and its data on all of its RaftHosts.")
    void delete(
            @Mixin RaftEndpoint endpoint, @Option(names = "--yes", description = YES) boolean yes)
            throws StartupException {
        destroy(endpoint, Kind.DELETE_GROUP, yes);
    }

    @Command(
            name = "remove-replica",
            description =
                    "Deletes a stale or damaged replica on the called RaftHost, and on no other.")
    void removeReplica(
            @Mixin RaftEndpoint endpoint, @Option(names = "--yes", description = YES) boolean yes)
            throws StartupException {
        destroy(endpoint, Kind.REMOVE_REPLICA, yes);
    }

    @Command(
            name = "force",
            description =
                    "Makes the called RaftHost's replica the only member of a group whose majority"
                            + " is gone for good.")
    void force(
            @Mixin RaftEndpoint endpoint, @Option(names = "--yes", description = YES) boolean yes)
            throws StartupException {
        destroy(endpoint, Kind.FORCE_GROUP, yes);
    }

    private static void destroy(RaftEndpoint endpoint, Kind kind, boolean yes)
            throws StartupException {
        endpoint.follow(kind, yes ? List.of(AdminRequest.CONFIRMED) : List.of());
    }

    @Command(name = "move", description = "Moves a group's replica from one RaftHost to another.")
    void move(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            paramLabel = "FROM",
                            description = "Peer address of the host that has the replica.")
                    String from,
            @Parameters(paramLabel = "TO", description = "Peer address of the host that gets it.")
                    String to)
            throws StartupException {
        endpoint.run(Kind.MOVE, from, to);
    }

    @Command(
            name = "add-replica",
            description = "Gives a RaftHost a replica of a group, or replaces its failed one.")
    void addReplica(
            @Mixin RaftEndpoint endpoint,
            @Parameters(paramLabel = "HOST", description = "Peer address of that host.")
                    String host)
            throws StartupException {
        endpoint.run(Kind.ADD_REPLICA, host);
    }

    @Command(name = "drain", description = "Makes a RaftHost hand over all its leaderships.")
    void drain(
            @Mixin RaftEndpoint endpoint,
            @Option(names = "--end", description = "End the drain, so that leaderships return.")
                    boolean end)
            throws StartupException {
        endpoint.run(end ? Kind.END_DRAIN : Kind.DRAIN);
    }

    @Command(
            name = "evacuate",
            description = "Moves every replica off a RaftHost, which may be dead.")
    void evacuate(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            index = "0",
                            paramLabel = "FROM",
                            description = "Peer address of that host.")
                    String from,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "TO",
                            description = "Peer addresses of the hosts that share its replicas.")
                    List<String> targets)
            throws StartupException {
        relocate(
                endpoint, Kind.EVACUATE, Stream.concat(Stream.of(from), targets.stream()).toList());
    }

    @Command(
            name = "refill",
            description =
                    "Gives a RaftHost a working replica of every group that lists it, as after the"
                            + " loss of its disk.")
    void refill(
            @Mixin RaftEndpoint endpoint,
            @Parameters(paramLabel = "HOST", description = "Peer address of that host.")
                    String host)
            throws StartupException {
        relocate(endpoint, Kind.REFILL, List.of(host));
    }

    @Command(
            name = "cancel-moves",
            description = "Cancels the unfinished moves from and to a RaftHost, which may be dead.")
    void cancelMoves(
            @Mixin RaftEndpoint endpoint,
            @Parameters(paramLabel = "HOST", description = "Peer address of that host.")
                    String host)
            throws StartupException {
        relocate(endpoint, Kind.CANCEL_MOVES, List.of(host));
    }

    private static void relocate(RaftEndpoint endpoint, Kind kind, List<String> hosts)
            throws StartupException {
        if (endpoint.follow(kind, hosts) == 0 && !endpoint.printsJson()) {
            System.out.println("No group has a replica on host " + hosts.getFirst() + ".");
        }
    }

    @Command(
            name = "backup-host",
            description = "Downloads and checks a backup of every group of a RaftHost.")
    void backupHost(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            paramLabel = "DIRECTORY",
                            description =
                                    "A directory on this machine, which the backups of other hosts"
                                            + " may share.")
                    Path directory)
            throws StartupException {
        try (RaftProgressPrinter printer = new RaftProgressPrinter(endpoint)) {
            new RaftHostDownload(endpoint, new HostBackupDirectory(directory)).run(printer);
        } catch (IOException failure) {
            throw RaftEndpoint.refusal(failure);
        }
    }

    @Command(
            name = "restore-host",
            description =
                    "Restores the groups of a backup that belong on the called RaftHost. Run it for"
                            + " every host.")
    void restoreHost(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            paramLabel = "DIRECTORY",
                            description = "A copy of the backup on the machine of the called host.")
                    String directory,
            @Option(
                            names = "--address",
                            paramLabel = "OLD=NEW",
                            description =
                                    "A host's old and new peer address. Repeat it for each that"
                                            + " changes.")
                    @Nullable Map<String, String> addresses,
            @Option(
                            names = "--source-cluster",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description =
                                    "The name of the cluster that was backed up (default: the same"
                                            + " name).")
                    String source,
            @Option(
                            names = "--token",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "Any new text, to restore the same backup a second time.")
                    String token,
            @Option(
                            names = "--skip-indexes",
                            paramLabel = "COUNT",
                            defaultValue = "0",
                            description =
                                    "Continue each log so many indexes after the backup's (default:"
                                            + " 0).")
                    long indexes,
            @Option(
                            names = "--skip-terms",
                            paramLabel = "COUNT",
                            defaultValue = "0",
                            description = "Continue so many terms after the backup's (default: 0).")
                    long terms,
            @Option(
                            names = "--skip-groups",
                            paramLabel = "ID",
                            split = ",",
                            description =
                                    "Groups to leave out. Without it, a backup that lacks a group"
                                            + " is refused.")
                    @Nullable List<Long> skipped)
            throws StartupException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                directory,
                                source,
                                token,
                                Long.toString(indexes),
                                Long.toString(terms)));
        if (addresses != null) {
            addresses.forEach((old, next) -> arguments.addAll(List.of(old, next)));
        }
        if (skipped != null) {
            arguments.add(AdminRequest.SKIPPED_GROUPS);
            arguments.add(String.join(",", skipped.stream().map(String::valueOf).toList()));
        }
        endpoint.follow(Kind.RESTORE_HOST, arguments);
    }
}
