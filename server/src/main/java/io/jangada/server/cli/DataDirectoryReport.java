package io.jangada.server.cli;

import io.jangada.api.internal.ProgressLine;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.node.Chance;
import io.jangada.node.Recording;
import io.jangada.node.StorageReader;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Finding;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Inspection;
import io.jangada.node.storage.ReadOnlyDisk;
import io.jangada.raft.Members;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.DirectoryLayout;
import io.jangada.server.datadir.ForeignDataCheck;
import io.jangada.server.datadir.ServerDirectory;
import io.jangada.server.datadir.StoreInspection;
import io.jangada.transport.IncarnationFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * The result of inspecting a stopped member's data directory, which is read as a start would read
 * it.
 *
 * @param bootstrap null if the file {@code cluster} is missing or unreadable
 * @param snapshot null if the newest snapshot has no store that can be parsed
 */
record DataDirectoryReport(
        Path directory,
        @Nullable ClusterRecord bootstrap,
        Inspection storage,
        StoreInspection store,
        @Nullable SnapshotCheck snapshot,
        List<Finding> findings) {
    DataDirectoryReport {
        findings = List.copyOf(findings);
    }

    /**
     * Inspects {@code directory} without changing it.
     *
     * @param box whether to check the flight recorder's file too
     * @throws StartupException if this is not a data directory, or a server is running on it
     */
    static DataDirectoryReport inspect(Path directory, boolean box, ProgressLine progress)
            throws StartupException {
        Path member = directory.resolve("member");
        ForeignDataCheck.checkOffline(directory);
        requireMemberData(directory);
        List<Finding> findings = new ArrayList<>();
        ClusterRecord birth = readBootstrap(directory, findings);
        checkOtherFiles(directory, findings);
        try (Disk disk = ReadOnlyDisk.open(member, progress::addBytesRead)) {
            AtomicReference<StoreInspection> opened = new AtomicReference<>(StoreInspection.NONE);
            Inspection storage =
                    Inspection.of(
                            disk,
                            expectedIdentity(birth),
                            isOnlyMember(birth),
                            () -> {
                                opened.set(
                                        StoreInspection.of(
                                                directory,
                                                text -> progress.update(() -> "jangada: " + text)));
                                return opened.get().position();
                            });
            StoreInspection store = opened.get();
            checkStore(directory, store, storage, hasOtherVoters(storage, birth), findings);
            findings.addAll(storage.findings());
            StorageReader reader = new StorageReader(disk, storage);
            reader.checkBoots(findings::add);
            SnapshotCheck snapshot = SnapshotCheck.of(reader, findings::add);
            if (box) {
                checkBlackBox(directory.resolve(ServerDirectory.BLACK_BOX), findings);
            }
            return new DataDirectoryReport(directory, birth, storage, store, snapshot, findings);
        } catch (Disk.InUse running) {
            throw new StartupException(running.getMessage() + "; stop it first");
        } catch (IOException | EngineException failed) {
            throw new StartupException("data directory " + directory + " cannot be read", failed);
        } finally {
            progress.close();
        }
    }

    private static void requireMemberData(Path directory) throws StartupException {
        if (Files.isRegularFile(directory)) {
            throw new StartupException(
                    "%s is a file, not a data directory; to check a backup, run: jangada snapshot status %1$s"
                            .formatted(directory));
        }
        String[] files = directory.resolve(DataDirectory.MEMBER).toFile().list();
        String advice = "; give the directory that is the server's --data-dir";
        if (!Files.isDirectory(directory.resolve(DataDirectory.MEMBER))) {
            throw new StartupException(
                    directory
                            + " is not a data directory: it has no subdirectory \"member\""
                            + advice);
        }
        if (files != null && files.length == 0) {
            throw new StartupException(
                    directory
                            + " is not a data directory: its subdirectory \"member\" is empty"
                            + advice);
        }
    }

    /** Checks the server's small files. */
    private static void checkOtherFiles(Path directory, List<Finding> findings) {
        if (new ServerDirectory(directory).hasUnfinishedRestore()) {
            findings.add(new Finding(Finding.Effect.REFUSED, RecoveryAdvice.UNFINISHED_RESTORE));
        }
        try {
            IncarnationFile.open(directory.resolve(DataDirectory.PEERS));
        } catch (IOException _) {
            findings.add(new Finding(Finding.Effect.IGNORED, "peers: the file cannot be read"));
        }
    }

    private static @Nullable ClusterRecord readBootstrap(Path directory, List<Finding> findings) {
        try {
            DirectoryLayout layout = new DirectoryLayout(directory);
            ClusterRecord bootstrap = layout.readBootstrap();
            if (layout.isBootstrapDamaged()) {
                findings.add(
                        new Finding(Finding.Effect.MENDED, "member/cluster: the file is damaged"));
            }
            if (bootstrap == null) {
                findings.add(
                        new Finding(
                                Finding.Effect.NOTED,
                                "cluster: the file is missing, as in versions before 0.3.0; the"
                                        + " server uses its flags instead"));
            }
            return bootstrap;
        } catch (StartupException unreadable) {
            findings.add(new Finding(Finding.Effect.REFUSED, unreadable.userMessage()));
            return null;
        }
    }

    static @Nullable Identity expectedIdentity(@Nullable ClusterRecord bootstrap) {
        return bootstrap == null
                ? null
                : Identity.expected(
                        bootstrap.clusterId(),
                        bootstrap.memberId(),
                        Chance.system().bits(),
                        bootstrap.initialCluster());
    }

    private static boolean isOnlyMember(@Nullable ClusterRecord bootstrap) {
        return bootstrap != null && bootstrap.isOnlyMember();
    }

    /** Whether this is the only member of its cluster, as far as the data shows. */
    boolean isOnlyMember() {
        return storage.isOnlyMember(isOnlyMember(bootstrap));
    }

    /** Whether another member could send this one a store. */
    boolean hasOtherVoters() {
        return hasOtherVoters(storage, bootstrap);
    }

    private static boolean hasOtherVoters(Inspection storage, @Nullable ClusterRecord bootstrap) {
        Members members = storage.members();
        Identity identity = storage.identity();
        if (members == null || members.voters().isEmpty() || storage.hides() || identity == null) {
            return !storage.isOnlyMember(isOnlyMember(bootstrap));
        }
        return !members.voters().equals(Set.of(identity.memberId()));
    }

    /** Whether a server would refuse to start on this directory. */
    boolean preventsStart() {
        return findings.stream().anyMatch(finding -> finding.effect() == Finding.Effect.REFUSED);
    }

    /** Whether the log has damaged entries that the member would fetch from its peers. */
    boolean awaitsEntries() {
        return findings.stream().anyMatch(finding -> finding.effect() == Finding.Effect.SUSPECT);
    }

    /**
     * Whether {@code jangada repair} can proceed, because no finding needs another remedy first.
     */
    boolean isRepairable() {
        return findings.stream()
                .filter(finding -> finding.effect() == Finding.Effect.REFUSED)
                .allMatch(finding -> RecoveryAdvice.specificRemedy(finding, directory) == null);
    }

    /** The reasons why a server would refuse to start, in one line. */
    String refusalReason() {
        return findings.stream()
                .filter(finding -> finding.effect() == Finding.Effect.REFUSED)
                .map(Finding::what)
                .collect(Collectors.joining("; "));
    }

    /** Whether any finding is worse than what an ordinary crash can leave behind. */
    boolean isCorrupt() {
        return findings.stream().anyMatch(Finding::isCorruption);
    }

    private static void checkStore(
            Path directory,
            StoreInspection store,
            Inspection storage,
            boolean hasOtherVoters,
            List<Finding> findings) {
        if (store.corruption() != null) {
            findings.add(
                    new Finding(
                            hasOtherVoters ? Finding.Effect.UNUSED : Finding.Effect.REFUSED,
                            RecoveryAdvice.CORRUPT_STORE + store.corruption()));
        } else if (store.contents() != null && StoreInspection.hasDerivableDamage(directory)) {
            findings.add(new Finding(Finding.Effect.MENDED, RecoveryAdvice.DAMAGED_CURRENT));
        }
        Identity identity = storage.identity();
        try {
            if (identity != null) {
                store.checkOwner(directory, identity);
            }
        } catch (StartupException foreign) {
            findings.add(new Finding(Finding.Effect.REFUSED, foreign.userMessage()));
        }
    }

    private static void checkBlackBox(Path file, List<Finding> findings) {
        if (!Files.exists(file)) {
            findings.add(new Finding(Finding.Effect.NOTED, "blackbox: the file does not exist"));
            return;
        }
        switch (Recording.read(file)) {
            case Recording.Unusable(String reason) ->
                    findings.add(new Finding(Finding.Effect.IGNORED, "blackbox: " + reason));
            case Recording.Found found ->
                    found.damages()
                            .forEach(line ->
                                    findings.add(
                                            new Finding(
                                                    Finding.Effect.IGNORED, "blackbox: " + line)));
        }
    }
}
