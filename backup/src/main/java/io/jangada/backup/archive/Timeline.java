package io.jangada.backup.archive;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The folder of a target that holds one history of one cluster. A cluster that is restored or
 * founded again writes a new one, even if it has the same cluster ID.
 *
 * @param name the cluster ID, the time of its creation and a random number
 * @param prefix the folder with a slash; empty if the target is the timeline itself
 */
public record Timeline(BackupTarget target, String name, String prefix) {
    private static final Pattern NAME =
            Pattern.compile("\\p{XDigit}{16}-\\d{8}T\\d{6}Z-\\p{XDigit}{8}");
    private static final DateTimeFormatter CREATED =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    static Timeline create(BackupTarget target, long clusterId, Instant now, int random) {
        String name = "%016x-%s-%08x".formatted(clusterId, CREATED.format(now), random);
        return new Timeline(target, name, name + "/");
    }

    /** Returns the timelines in {@code target}, oldest first, or the one that it is itself. */
    public static List<Timeline> findAll(BackupTarget target) throws IOException {
        String location = target.toString();
        String own = location.substring(location.lastIndexOf('/') + 1);
        List<Timeline> found = findInside(target);
        return found.isEmpty() && NAME.matcher(own).matches()
                ? List.of(new Timeline(target, own, ""))
                : found;
    }

    static List<Timeline> findInside(BackupTarget target) throws IOException {
        List<Timeline> found = new ArrayList<>();
        target.list(
                "",
                name -> {
                    if (NAME.matcher(name).matches()) {
                        found.add(new Timeline(target, name, name + "/"));
                    }
                });
        found.sort(Comparator.comparing(timeline -> timeline.name.substring(16)));
        return found;
    }

    /** An index of fixed width, so that names sort by it. */
    static String padded(long index) {
        String digits = Long.toString(index);
        return "0".repeat(19 - digits.length()) + digits;
    }

    public long clusterId() {
        return Long.parseUnsignedLong(name.substring(0, 16), 16);
    }

    /** Returns the full backups, oldest first. */
    List<FullBackup> fullBackups() throws IOException {
        List<FullBackup> found = new ArrayList<>();
        target.list(
                prefix + FullBackup.FOLDER,
                file -> {
                    FullBackup full = FullBackup.parse(file);
                    if (full != null) {
                        found.add(full);
                    }
                });
        found.sort(
                Comparator.comparingLong((FullBackup full) -> full.moment().index())
                        .thenComparing(FullBackup::path));
        return found;
    }

    /** Returns the folders of changes, in ascending order. */
    List<Long> changeFolders() throws IOException {
        List<Long> found = new ArrayList<>();
        target.list(
                prefix + ChangeFile.FOLDER,
                folder -> {
                    if (folder.matches("0\\d{18}")) {
                        found.add(Long.valueOf(folder));
                    }
                });
        found.sort(null);
        return found;
    }

    List<ChangeFile> changesIn(long folder) throws IOException {
        List<ChangeFile> found = new ArrayList<>();
        target.list(
                prefix + ChangeFile.folderPath(folder),
                file -> {
                    ChangeFile changes = ChangeFile.parse(folder, file);
                    if (changes != null) {
                        found.add(changes);
                    }
                });
        return found;
    }

    /** Returns the files in the folders from {@code firstFolder} on. */
    ChangeFiles changesFrom(long firstFolder) throws IOException {
        List<ChangeFile> found = new ArrayList<>();
        for (long folder : changeFolders()) {
            if (folder >= firstFolder) {
                found.addAll(changesIn(folder));
            }
        }
        return new ChangeFiles(found);
    }

    ChangeReader open(ChangeFile file) throws IOException {
        return new ChangeReader(target.read(prefix + file.path()), clusterId(), file.afterIndex());
    }

    /** The location of a file, for messages. */
    String locate(String path) {
        return this + "/" + path;
    }

    /** The location, as {@code --from} takes it. */
    @Override
    public String toString() {
        return prefix.isEmpty() ? target.toString() : target + "/" + name;
    }
}
