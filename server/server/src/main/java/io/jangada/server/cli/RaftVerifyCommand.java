package io.jangada.server.cli;

import io.jangada.embedded.BackupReport;
import io.jangada.embedded.DirectoryReport;
import io.jangada.embedded.OfflineTools;
import io.jangada.embedded.internal.remote.AdminRequest;
import io.jangada.embedded.internal.remote.AdminRow;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * {@code jangada raft verify}: checks a backup, a data directory of the library or a host's
 * replica.
 */
@Command(
        name = "verify",
        description = {
            "Checks a backup or the directory of a stopped RaftNode, without changing it.",
            "With --group, PATH is the directory of a stopped RaftHost. Without PATH, a running"
                    + " RaftHost checks its replica, which is closed meanwhile."
        },
        footer =
                "Exit status: 0 if the data is intact; 1 if it is corrupt; 2 for a usage error or"
                        + " data that cannot be checked.")
@SuppressWarnings("SystemOut")
public final class RaftVerifyCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "A backup file or a data directory.")
    private @Nullable Path path;

    @Mixin private RaftEndpoint endpoint = new RaftEndpoint();

    @Override
    public Integer call() {
        try {
            endpoint.checkFormat();
            AdminRow row = verify();
            if (endpoint.printsJson()) {
                endpoint.print(List.of(row), /* asFields= */ true);
            } else {
                System.out.println(row.cells().get("report"));
            }
            return Boolean.parseBoolean(row.cells().get("sound")) ? 0 : 1;
        } catch (IOException unreadable) {
            System.err.println("jangada: " + RaftEndpoint.refusal(unreadable).userMessage());
            return VerifyCommand.EXIT_USAGE;
        }
    }

    private AdminRow verify() throws IOException {
        Long group = endpoint.group();
        if (path == null && group == null) {
            throw new IOException(
                    "give either a PATH, or the --group and --endpoint of a running RaftHost");
        }
        if (path == null) {
            return endpoint.fetch(AdminRequest.Kind.VERIFY).getFirst();
        }
        if (group != null || Files.isDirectory(path)) {
            DirectoryReport report =
                    group == null
                            ? OfflineTools.verify(path)
                            : OfflineTools.verifyGroup(path, group);
            return AdminRow.ofVerification(report.isSound(), report);
        }
        BackupReport report = OfflineTools.verifyBackup(path);
        return AdminRow.ofVerification(report.isSound(), report);
    }
}
