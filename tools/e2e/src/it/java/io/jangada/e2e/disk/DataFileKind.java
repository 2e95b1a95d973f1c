package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of file in a stopped member's data directory: the rows of the damage matrix. */
enum DataFileKind {
    IDENTITY("`identity`", "member/identity"),
    VOTE("`vote`", "member/vote"),
    BOOTS("`boots`", "member/boots"),
    BOOTSTRAP("`cluster`", "member/cluster"),
    SEGMENT("`segment-…`", "member/segment-\\w+"),
    CHECKPOINT("`checkpoint-…`", "member/checkpoint-[-\\w]+"),

    MANIFEST("`manifest-…`", "member/manifest-[-\\w]+"),
    TABLE("`store/…/*.sst`", "member/store/engine-\\d+/\\d+\\.sst"),
    ENGINE_MANIFEST("`store/…/MANIFEST-…`", "member/store/engine-\\d+/MANIFEST-\\d+"),
    ENGINE_CURRENT("`store/…/CURRENT`", "member/store/engine-\\d+/CURRENT"),
    ENGINE_OTHER(
            "the other files of `store/`",
            "member/store/(reserve(-\\d+)?|engine-\\d+/(DAMAGED|IDENTITY|LOCK|LOG.*|OPTIONS-\\d+|\\d+\\.log))"),
    HINTS("`blackbox`, `commit`, `lock`", "member/(blackbox|commit|lock)"),
    BOOTSTRAP_COPY("`cluster.copy`", "member/cluster\\.copy"),
    ALARM("`alarm`", "member/alarm"),
    ALARM_MIRROR("`alarm.copy`", "member/alarm\\.copy"),
    REPAIRED("`repaired-…`", "member/repaired-\\w+"),
    REMOVED("`removed`", "member/removed");

    /** Unfinished files, and what the repair of an earlier cell leaves behind. */
    private static final String LEFTOVER =
            ".*\\.(tmp|part|inactive)|member/(store/corrupt/|aside-|damaged-).*";

    /** They hold no data, and {@code MemberFolderTest} damages and deletes them. */
    private static final String PLACEHOLDER = "member/(wal|snap/placeholder|placeholders)";

    /** The first cell of the row in the manual. */
    final String title;

    private final String pattern;

    DataFileKind(String title, String pattern) {
        this.title = title;
        this.pattern = pattern;
    }

    /** Whether the row stands for several files that hold no state, which are damaged together. */
    boolean isGroup() {
        return this == ENGINE_OTHER || this == HINTS;
    }

    /** Whether only a member with peers writes such a file. */
    boolean needsPeers() {
        return this == REPAIRED || this == REMOVED;
    }

    /** Returns the files of this kind, newest first. Fails if a file is of no known kind. */
    List<Path> find(Path data) throws IOException {
        try (Stream<Path> tree = Files.walk(data)) {
            List<String> names =
                    tree.filter(Files::isRegularFile)
                            .map(file -> data.relativize(file).toString())
                            .sorted()
                            .toList();
            assertThat(names.stream().filter(name -> !isKnown(name)))
                    .as("files that need a row in the damage matrix")
                    .isEmpty();
            return names.reversed().stream()
                    .filter(name -> name.matches(pattern))
                    .map(data::resolve)
                    .toList();
        }
    }

    private static boolean isKnown(String name) {
        return name.matches(LEFTOVER)
                || name.matches(PLACEHOLDER)
                || Stream.of(values()).anyMatch(kind -> name.matches(kind.pattern));
    }
}
