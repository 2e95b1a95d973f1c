package io.jangada.embedded.internal.admin;

import io.jangada.embedded.internal.PeerUrls;
import io.jangada.embedded.internal.backup.BackupWriter;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory with the backups of many groups. Each has the file {@code GROUP.backup}, and {@code
 * GROUP.hosts} with the {@code host:port} of a voter on each line. Several hosts may write into
 * one.
 */
public record HostBackupDirectory(Path path) {
    private static final Pattern BACKUP = Pattern.compile("(0|[1-9][0-9]{0,18})\\.backup");
    private static final int HOSTS_BYTES_MAX = 32 << 10;

    public Path backupOf(long group) {
        return path.resolve(group + ".backup");
    }

    private Path hostsOf(long group) {
        return path.resolve(group + ".hosts");
    }

    /** Call it before the backup is written, so that every backup has its hosts. */
    public void writeHosts(long group, Collection<String> addresses) throws IOException {
        byte[] text = (String.join("\n", addresses) + "\n").getBytes(StandardCharsets.UTF_8);
        BackupWriter.replace(
                hostsOf(group),
                (partial, out) -> {
                    out.write(text);
                    return text.length;
                });
    }

    /** Returns the hosts of each group. */
    public SortedMap<Long, List<String>> read() throws IOException {
        if (!Files.isDirectory(path)) {
            throw new IOException(path + " is not a directory with the backups of a host");
        }
        SortedMap<Long, List<String>> groups = new TreeMap<>();
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList()) {
                Matcher name = BACKUP.matcher(file.getFileName().toString());
                if (name.matches()) {
                    long group = Long.parseLong(name.group(1));
                    groups.put(group, readHosts(group));
                }
            }
        }
        return groups;
    }

    private List<String> readHosts(long group) throws IOException {
        Path file = hostsOf(group);
        if (!Files.isRegularFile(file) || Files.size(file) > HOSTS_BYTES_MAX) {
            throw new IOException(
                    file
                            + " is missing or too large; it lists the group's hosts, one host:port"
                            + " on each line");
        }
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .map(line -> PeerUrls.requirePeerAddress("each line", line))
                    .toList();
        } catch (IllegalArgumentException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        }
    }
}
