package io.jangada.rules;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

final class ServerThreadsTest {
    /** A member's timer is a part of its scheduler, and needs no entry here. */
    @Test
    void onlyListedServerClassesStartThreads() {
        List<String> starters =
                List.of(
                        "schedule.Scheduler",
                        // Pools that serve calls.
                        "http.HttpServer",
                        "etcd.auth.PasswordHasher",
                        "etcd.rpc.StoreReaders",
                        "etcd.watch.WatchDispatcher",
                        "audit.AuditLog",
                        "peer.HostLookup",
                        // Steps of one call, as asynchronous stages of a future.
                        "archive.S3Connection",
                        "console.PeerReports",
                        "etcd.maintenance.MaintenanceService",
                        "etcd.session.SessionService",
                        "streaming.PieceWriter",
                        // Threads of the process, which precede or outlive a member.
                        "cli.ServerCommand",
                        "datadir.StoreDirectory",
                        "log.LogWriter",
                        "legacy.LegacyHeap",
                        "member.MemberSupervisor",
                        "member.OutOfMemoryGuard",
                        "memory.JvmRestart",
                        "systemd.SystemdNotifier",
                        // Other commands.
                        "cli.DemoCommand",
                        "cli.ScratchDirectory",
                        "datadir.StoreInspection",
                        "Training",
                        "TrainingClients");
        ArchitectureRules.noThreadsExcept(
                        Set.copyOf(starters.stream().map("io.jangada.server."::concat).toList()))
                .check(ProjectModule.SERVER.classes());
    }
}
