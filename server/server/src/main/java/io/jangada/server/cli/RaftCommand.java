package io.jangada.server.cli;

import io.jangada.embedded.BackupInfo;
import io.jangada.embedded.internal.remote.AdminRequest.Kind;
import io.jangada.embedded.internal.remote.AdminRow;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** {@code jangada raft}: administers an application that embeds the Raft library. */
@Command(
        name = "raft",
        description =
                "Administers an application that embeds the Raft library, through the peer port of"
                        + " one member. Ids are decimal.",
        footer = {
            "",
            "Examples:",
            "  jangada raft status --endpoint 127.0.0.1:7000",
            "  jangada raft backup shard7.backup --group 7 --endpoint 10.0.0.1:7000 \\",
            "    --cacert ca.crt --cert ops.crt --key ops.key"
        },
        subcommands = {RaftCommand.MemberCommands.class, RaftVerifyCommand.class})
public final class RaftCommand extends RaftHostCommands {
    private static final String ID = "The member's id.";
    private static final String ADDRESS = "The member's peer address, HOST:PORT.";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = CommandLine.ScopeType.INHERIT,
            description = "Show this help message and exit.")
    boolean help;

    @Command(name = "groups", description = "Lists the groups at the endpoint, with their leaders.")
    void groups(@Mixin RaftEndpoint endpoint) throws StartupException {
        endpoint.run(Kind.GROUPS);
    }

    @Command(name = "status", description = "Prints one member's view. It needs no quorum.")
    void status(@Mixin RaftEndpoint endpoint) throws StartupException {
        endpoint.run(Kind.STATUS);
    }

    @Command(
            name = "can-stop",
            description = {
                "Exits with 0 only if the other voters show that they can commit without a member.",
                "At a RaftHost without --group, it checks all groups of that host."
            })
    int canStop(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "ID",
                            description = "The member to stop (default: the called one).")
                    @Nullable Long id)
            throws StartupException {
        return endpoint.runCheck(Kind.CAN_STOP, "canStop", Stream.ofNullable(id).toArray()) ? 0 : 1;
    }

    @Command(
            name = "compare-states",
            description = "Exits with 0 only if all members have the same state at one log index.")
    int compareStates(@Mixin RaftEndpoint endpoint) throws StartupException {
        return endpoint.runCheck(Kind.COMPARE_STATES, "consistent") ? 0 : 1;
    }

    @Command(name = "transfer-leader", description = "Hands the leadership to another voter.")
    void transferLeader(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "ID",
                            description = "The next leader (default: the best other voter).")
                    @Nullable Long id)
            throws StartupException {
        endpoint.run(Kind.TRANSFER_LEADER, Stream.ofNullable(id).toArray());
    }

    @Command(
            name = "readmit",
            description = {
                "Accepts a wiped, rolled-back or cloned member again.",
                "Call a healthy member whose status lists it in refusedMembers."
            })
    void readmit(
            @Mixin RaftEndpoint endpoint, @Parameters(paramLabel = "ID", description = ID) long id)
            throws StartupException {
        endpoint.run(Kind.READMIT, id);
    }

    @Command(name = "backup", description = "Downloads a backup and checks it.")
    void backup(
            @Mixin RaftEndpoint endpoint,
            @Parameters(
                            paramLabel = "FILE",
                            description = "The file, which only an intact backup replaces.")
                    Path file,
            @Option(
                            names = "--local",
                            description =
                                    "Save what the member has applied. This needs no quorum, and"
                                            + " may miss acknowledged commands.")
                    boolean local)
            throws StartupException {
        BackupInfo info;
        try {
            info =
                    endpoint.download(
                            endpoint.group(), local ? Kind.BACKUP_LOCAL : Kind.BACKUP, file);
        } catch (IOException failure) {
            throw RaftEndpoint.refusal(failure);
        }
        endpoint.print(
                List.of(
                        new AdminRow()
                                .with("file", file)
                                .with("cluster", info.cluster())
                                .with("index", info.index())
                                .with("stateBytes", info.stateBytes())
                                .with("linearizable", info.isLinearizable())
                                .with("sha256", info.sha256())),
                /* asFields= */ true);
    }

    @Command(name = "members", description = "Lists or changes the members.")
    static final class MemberCommands {
        @Command(name = "list", description = "Lists the members. The leader also knows their lag.")
        void list(@Mixin RaftEndpoint endpoint) throws StartupException {
            endpoint.run(Kind.MEMBERS);
        }

        @Command(
                name = "add",
                description = "Adds a member that was started with join, and waits until it votes.")
        void add(
                @Mixin RaftEndpoint endpoint,
                @Parameters(
                                paramLabel = "ID",
                                description = "An id that the cluster has never had.")
                        long id,
                @Parameters(paramLabel = "ADDRESS", description = ADDRESS) String address,
                @Option(
                                names = "--learner",
                                description = "Add it without a vote, and do not wait for it.")
                        boolean learner)
                throws StartupException {
            endpoint.run(learner ? Kind.ADD_LEARNER : Kind.ADD, id, address);
        }

        @Command(name = "promote", description = "Makes a learner a voter once it has caught up.")
        void promote(
                @Mixin RaftEndpoint endpoint,
                @Parameters(paramLabel = "ID", description = ID) long id)
                throws StartupException {
            endpoint.run(Kind.PROMOTE, id);
        }

        @Command(name = "update", description = "Changes the address of a stopped member.")
        void update(
                @Mixin RaftEndpoint endpoint,
                @Parameters(paramLabel = "ID", description = ID) long id,
                @Parameters(paramLabel = "ADDRESS", description = ADDRESS) String address)
                throws StartupException {
            endpoint.run(Kind.UPDATE, id, address);
        }

        @Command(
                name = "remove",
                description = "Removes a member, unless that would cost the majority.")
        void remove(
                @Mixin RaftEndpoint endpoint,
                @Parameters(paramLabel = "ID", description = ID) long id)
                throws StartupException {
            endpoint.run(Kind.REMOVE, id);
        }
    }
}
