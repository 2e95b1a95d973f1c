package io.jangada.server.datadir;

import io.jangada.backup.etcdfile.EtcdMembers;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands that move a member from etcd, for a server that was started on etcd's files. */
final class MigrationAdvice {
    private static final Pattern SAFE_IN_SHELL = Pattern.compile("[\\w@%+=:,./-]+");
    private static final String SNAPSHOT = "etcd-snapshot.db";

    private MigrationAdvice() {}

    /**
     * Returns the advice as one line.
     *
     * @param target the data directory to restore into
     * @param database etcd's {@code member/snap/db}, if it was found
     */
    static String of(Flags flags, Path target, @Nullable Path database) {
        String name = flags.text(ServerFlags.NAME);
        String peerUrls = flags.text(ServerFlags.INITIAL_ADVERTISE_PEER_URLS);
        String cluster =
                flags.text(
                        ServerFlags.INITIAL_CLUSTER, entries(name, List.of(peerUrls.split(","))));
        // etcd's own record is better: --initial-cluster lacks the members that were added later.
        Map<String, List<String>> members = readMembers(database);
        if (members.size() == 1 && !flags.isSet(ServerFlags.NAME)) {
            name = members.keySet().iterator().next();
        }
        List<String> ownUrls = members.get(name);
        if (ownUrls != null) {
            peerUrls = String.join(",", ownUrls);
            cluster =
                    members.entrySet().stream()
                            .map(member -> entries(member.getKey(), member.getValue()))
                            .collect(Collectors.joining(","));
        }
        String restore = restoreOptions(flags, target, name, cluster, peerUrls);
        String steps =
                database != null && ownUrls != null && members.size() == 1
                        ? fromDatabase(database, restore)
                        : fromSnapshot(flags, restore);
        return "Nothing was changed. %s, and then start this server with --data-dir %s. See docs/start/snapshot-migration.md"
                .formatted(steps, quote(target.toString()));
    }

    /** Returns the advice for a backup that was copied to etcd's {@code member/snap/db}. */
    static String ofCopiedBackup(Flags flags, Path dataDir, Path backup) throws StartupException {
        String name = flags.text(ServerFlags.NAME);
        String peerUrls = flags.text(ServerFlags.INITIAL_ADVERTISE_PEER_URLS);
        String alone = entries(name, List.of(peerUrls.split(",")));
        boolean forced = flags.get(ServerFlags.FORCE_NEW_CLUSTER);
        String cluster = forced ? alone : flags.text(ServerFlags.INITIAL_CLUSTER, alone);
        Path target = beside(dataDir);
        return "%s is not read at a start. To restore it, run `jangada snapshot restore %s --skip-hash-check %s`, do likewise on any other member that the command lists, and start this server with --data-dir %s"
                .formatted(
                        backup,
                        quote(backup.toString()),
                        restoreOptions(flags, target, name, cluster, peerUrls),
                        quote(target.toString()));
    }

    private static String restoreOptions(
            Flags flags, Path target, String name, String cluster, String peerUrls) {
        List<String> options = new ArrayList<>(List.of("--data-dir", target.toString()));
        options.addAll(List.of("--name", name, "--initial-cluster", cluster));
        options.addAll(List.of("--initial-advertise-peer-urls", peerUrls));
        if (flags.isSet(ServerFlags.INITIAL_CLUSTER_TOKEN)) {
            options.add("--initial-cluster-token");
            options.add(flags.text(ServerFlags.INITIAL_CLUSTER_TOKEN));
        }
        return options.stream().map(MigrationAdvice::quote).collect(Collectors.joining(" "));
    }

    private static String fromDatabase(Path database, String options) {
        return ("To migrate, make sure that etcd has stopped cleanly, run `jangada snapshot restore"
                        + " %s --skip-hash-check %s`")
                .formatted(quote(database.toString()), options);
    }

    /** The databases of several members differ, and all must be restored from the same file. */
    private static String fromSnapshot(Flags flags, String options) {
        List<String> clientUrls =
                flags.isSet(ServerFlags.ADVERTISE_CLIENT_URLS)
                        ? flags.list(ServerFlags.ADVERTISE_CLIENT_URLS)
                        : List.of();
        String endpoint =
                clientUrls.isEmpty() ? "" : " --endpoints " + quote(clientUrls.getFirst());
        return ("To migrate, start etcd again, stop its clients, run `etcdctl%s snapshot save %s`"
                        + " once for the whole cluster (with your TLS and user flags), stop etcd"
                        + " and copy that file to every member. On this one run `jangada snapshot"
                        + " restore %s %s`")
                .formatted(endpoint, SNAPSHOT, SNAPSHOT, options);
    }

    /** Returns a new data directory beside etcd's. */
    static Path beside(Path etcdDirectory) {
        String path = etcdDirectory.toAbsolutePath().normalize().toString();
        return Path.of(path.replaceFirst("\\.etcd$", "") + ".jangada");
    }

    private static Map<String, List<String>> readMembers(@Nullable Path database) {
        try {
            return database == null ? Map.of() : EtcdMembers.read(database);
        } catch (IOException _) {
            return Map.of(); // The advice then does not rely on that file.
        }
    }

    private static String entries(String name, List<String> peerUrls) {
        return peerUrls.stream().map(url -> name + "=" + url).collect(Collectors.joining(","));
    }

    private static String quote(String word) {
        return SAFE_IN_SHELL.matcher(word).matches()
                ? word
                : "'" + word.replace("'", "'\\''") + "'";
    }
}
