package io.jangada.backup.archive.timeline;

import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.DamagedFileException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The folder of a target that holds one history of one cluster. A cluster that is restored or
 * founded again writes a new one, even if it has the same cluster ID.
 *
 * @param name the cluster ID, the time of its creation and a random number
 * @param prefix the folder with a slash; empty if the target is the timeline itself
 */
public record Timeline(BackupTarget target, String name, String prefix) {
    public static final Pattern NAME =
            Pattern.compile("\\p{XDigit}{16}-\\d{8}T\\d{6}Z-\\p{XDigit}{8}");
    private static final DateTimeFormatter CREATED =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** The new timeline sorts after the existing ones, whatever the clock says. */
    public static Timeline create(BackupTarget target, long clusterId, Instant now, String suffix)
            throws IOException {
        Instant created = now;
        for (Timeline other : findInside(target)) {
            try {
                Instant next =
                        CREATED.parse(other.name.substring(17, 33), Instant::from).plusSeconds(1);
                created = next.isAfter(created) ? next : created;
            } catch (DateTimeParseException _) {
                // No member has created that folder.
            }
        }
        String name = "%016x-%s-%s".formatted(clusterId, CREATED.format(created), suffix);
        return inside(target, name);
    }

    public static Timeline inside(BackupTarget target, String name) {
        return new Timeline(target, name, name + "/");
    }

    public static String suffix(int random) {
        return "%08x".formatted(random);
    }

    /** The part of a name that orders timelines by their creation. */
    public static String sortKey(String name) {
        return name.substring(16);
    }

    /** Returns the timelines in {@code target}, oldest first, or the one that it is itself. */
    public static List<Timeline> findAll(BackupTarget target) throws IOException {
        String location = target.toString();
        String own = location.substring(location.lastIndexOf('/') + 1);
        List<Timeline> found = new ArrayList<>();
        for (Timeline timeline : findInside(target)) {
            // A leader claims a timeline before it has anything to store there.
            if (!timeline.fullBackups().isEmpty() || !timeline.changeFolders().isEmpty()) {
                found.add(timeline);
            }
        }
        return found.isEmpty() && NAME.matcher(own).matches()
                ? List.of(new Timeline(target, own, ""))
                : found;
    }

    public static List<Timeline> findInside(BackupTarget target) throws IOException {
        List<Timeline> found = new ArrayList<>();
        target.list(
                "",
                name -> {
                    if (NAME.matcher(name).matches()) {
                        found.add(inside(target, name));
                    }
                });
        found.sort(Comparator.comparing(timeline -> sortKey(timeline.name)));
        return found;
    }

    /** An index of fixed width, so that names sort by it. */
    public static String padded(long index) {
        String digits = Long.toString(index);
        return "0".repeat(19 - digits.length()) + digits;
    }

    public long clusterId() {
        return Long.parseUnsignedLong(name.substring(0, 16), 16);
    }

    /** Returns the full backups, oldest first. */
    public List<FullBackup> fullBackups() throws IOException {
        List<FullBackup> found = new ArrayList<>();
        list(FullBackup.FOLDER, FullBackup::parse, found::add);
        found.sort(
                Comparator.comparingLong((FullBackup full) -> full.moment().index())
                        .thenComparing(FullBackup::path));
        return found;
    }

    /** Returns the folders of changes, in ascending order. */
    public List<Long> changeFolders() throws IOException {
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

    public void listChanges(long folder, Consumer<ChangeFile> visitor) throws IOException {
        list(ChangeFile.folderPath(folder), file -> ChangeFile.parse(folder, file), visitor);
    }

    /** Visits the files in a folder whose names {@code parser} accepts, in any order. */
    public <T> void list(String folder, Function<String, @Nullable T> parser, Consumer<T> visitor)
            throws IOException {
        target.list(
                prefix + folder,
                file -> {
                    T parsed = parser.apply(file);
                    if (parsed != null) {
                        visitor.accept(parsed);
                    }
                });
    }

    public InputStream read(String path) throws IOException {
        return target.read(prefix + path);
    }

    public void write(String path, byte[] contents) throws IOException {
        target.write(prefix + path, contents.length, out -> out.write(contents));
    }

    public void delete(String path) throws IOException {
        target.delete(prefix + path);
    }

    public String describe(String path, DamagedFileException damage) {
        return locate(path) + " is damaged: " + damage.getMessage();
    }

    public ChangeReader open(ChangeFile file) throws IOException {
        return new ChangeReader(read(file.path()), clusterId(), file.afterIndex());
    }

    /** The location of a file, for messages. */
    public String locate(String path) {
        return this + "/" + path;
    }

    /** The location, as {@code --from} takes it. */
    @Override
    public String toString() {
        return prefix.isEmpty() ? target.toString() : target + "/" + name;
    }
}
