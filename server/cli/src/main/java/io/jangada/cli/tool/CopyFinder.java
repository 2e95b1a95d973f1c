package io.jangada.cli.tool;

import io.jangada.backup.archive.spool.SpoolDirectory;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.BackupPointer;
import io.jangada.server.recover.ChartSteps;
import io.jangada.server.recover.Copy;
import io.jangada.server.recover.Copy.Kind;
import io.jangada.server.recover.Copy.State;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the backups and members that the operator of {@code recover} has not named, but that the
 * data directories and this host's settings point to.
 */
final class CopyFinder {
    static final Path PACKAGE_SETTINGS = Path.of("/etc/default/jangada");

    private static final String PACKAGE_DATA_DIR = "/var/lib/jangada";
    private static final Pattern ASSIGNMENT =
            Pattern.compile("\\s*(\\w+)\\s*=\\s*([\"']?)(.*?)\\2\\s*");
    private static final Set<String> VARIABLES =
            Set.of("ETCD_BACKUP_TO", "ETCD_BACKUP_KEY_FILE", "ETCD_CONFIG_FILE", "ETCD_DATA_DIR");
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private final List<Path> directories;
    private final Map<String, String> environment;
    private final SequencedSet<BackupPointer> pointers = new LinkedHashSet<>();
    private final List<Copy> unread = new ArrayList<>();

    /**
     * @param packageSettings is skipped unless this user can read it, which usually only root can
     */
    CopyFinder(List<Path> directories, Map<String, String> environment, Path packageSettings) {
        this.directories = directories;
        this.environment = environment;
        for (Path directory : directories) {
            try {
                BackupPointer.read(directory).ifPresent(pointers::add);
            } catch (IOException failed) {
                unread.add(unreadBackup("the backup of " + directory, failed.toString()));
            }
        }
        addSettings("the backup of the ETCD_ variables", environment, "");
        if (Files.isReadable(packageSettings)) {
            String name = "the backup of " + packageSettings;
            try {
                addSettings(name, readAssignments(packageSettings), PACKAGE_DATA_DIR);
            } catch (IOException failed) {
                unread.add(unreadBackup(name, failed.toString()));
            }
        }
    }

    private static Map<String, String> readAssignments(Path file) throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (String line : Files.readAllLines(file)) {
            Matcher parts = ASSIGNMENT.matcher(line);
            if (parts.matches()) {
                variables.put(parts.group(1), parts.group(3));
            }
        }
        return variables;
    }

    /** Settings that name another data directory are those of another member. */
    private void addSettings(String name, Map<String, String> variables, String defaultDataDir) {
        Map<String, String> relevant = new HashMap<>(variables);
        relevant.keySet().retainAll(VARIABLES);
        try {
            Flags flags = Flags.read(List.of(), relevant);
            String dataDir = flags.text(ServerFlags.DATA_DIR, defaultDataDir);
            String target = flags.text(ServerFlags.BACKUP_TO);
            if (!target.isEmpty() && (dataDir.isEmpty() || isNamed(dataDir))) {
                pointers.add(
                        BackupPointer.of(
                                target, flags.text(ServerFlags.BACKUP_KEY_FILE), variables));
            }
        } catch (StartupException unreadable) {
            unread.add(unreadBackup(name, unreadable.userMessage()));
        }
    }

    private boolean isNamed(String dataDir) {
        String place = CopyReader.placeOf(dataDir);
        return directories.stream()
                .anyMatch(each -> CopyReader.placeOf(each.toString()).equals(place));
    }

    /** The first key file of the settings that this user can read, or the empty string. */
    String keyFile() {
        return pointers.stream()
                .map(BackupPointer::keyFile)
                .filter(file -> !file.isEmpty() && Files.isReadable(Path.of(file)))
                .findFirst()
                .orElse("");
    }

    /**
     * Reads the backups. One that cannot be read becomes an {@link State#UNREAD} copy.
     *
     * @param named what the operator has named, and what is therefore read already
     * @param hasBackup whether that includes a continuous backup
     */
    List<Copy> readBackups(CopyReader reader, List<String> named, boolean hasBackup) {
        List<Copy> found = new ArrayList<>(unread);
        Set<String> seen = new LinkedHashSet<>(named.stream().map(CopyReader::placeOf).toList());
        for (BackupPointer pointer : pointers) {
            if (seen.add(CopyReader.placeOf(pointer.target()))) {
                found.addAll(read(reader, pointer));
            }
        }
        for (Path directory : directories) {
            if (pointers.isEmpty() && !hasBackup && SpoolDirectory.in(directory).exists()) {
                found.add(
                        unreadBackup(
                                "the backup of " + directory,
                                "the member had --backup-to, but has not recorded its value"));
            }
        }
        return found;
    }

    private List<Copy> read(CopyReader reader, BackupPointer pointer) {
        String target = pointer.target();
        // At another endpoint, a bucket of that name belongs to someone else.
        if (!BackupPointer.of(target, "", environment).s3Endpoint().equals(pointer.s3Endpoint())) {
            return List.of(
                    unreadBackup(
                            target,
                            "set the member's AWS_ variables, in which AWS_ENDPOINT_URL is \"%s\""
                                    .formatted(pointer.s3Endpoint())));
        }
        try {
            return reader.readContinuousBackup(target);
        } catch (StartupException failed) {
            return List.of(unreadBackup(target, failed.userMessage()));
        }
    }

    private static Copy unreadBackup(String name, String cause) {
        return Copy.unread(name, Kind.CONTINUOUS_BACKUP, State.UNREAD, cause);
    }

    /**
     * Returns the members that have no copy here, but accept connections. The chart's pods are left
     * out: its steps replace them while they run.
     */
    static List<Copy> findRunningPeers(List<Copy> copies) {
        List<Copy.Member> members =
                copies.stream()
                        .filter(copy -> copy.member() != null)
                        .map(Copy::requireMember)
                        .toList();
        return members.stream()
                .filter(member -> member.canVote() && ChartSteps.of(member).isEmpty())
                .flatMap(member -> member.peers().stream())
                .filter(peer -> members.stream().noneMatch(seen -> seen.id().equals(peer.id())))
                .flatMap(peer -> peer.urls().stream())
                .distinct()
                .filter(CopyFinder::acceptsConnection)
                .map(url ->
                        Copy.unread(
                                url,
                                Kind.ENDPOINT,
                                State.UNREAD,
                                "a member runs at this peer URL; name it with --endpoints, or stop"
                                        + " it"))
                .toList();
    }

    private static boolean acceptsConnection(String url) {
        try (Socket socket = new Socket()) {
            URI uri = URI.create(url);
            socket.connect(
                    new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }
}
