package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.timeline.Timeline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The files by which a cluster that leaves a timeline tells the one that stays. Only their names
 * count, because the two may have different keys.
 */
final class RivalNotices {
    private static final String SUFFIX = ".left";
    private static final String ACKNOWLEDGED = "rivals/";

    private RivalNotices() {}

    /** The notice lies among the claims, which the timeline's writer lists anyway. */
    static void post(Timeline timeline, long writer) throws IOException {
        timeline.write(WriterClaim.FOLDER + WriterClaim.name(writer) + SUFFIX, new byte[1]);
    }

    static boolean isNotice(String name) {
        return name.endsWith(SUFFIX);
    }

    /** Records for good that the timeline went on after a rival had left it. */
    static void acknowledge(Timeline timeline, String notice) throws IOException {
        timeline.write(ACKNOWLEDGED + notice, new byte[1]);
    }

    static boolean hasAcknowledged(Timeline timeline) throws IOException {
        List<String> found = new ArrayList<>();
        timeline.list(ACKNOWLEDGED, name -> found.isEmpty() ? name : null, found::add);
        return !found.isEmpty();
    }
}
