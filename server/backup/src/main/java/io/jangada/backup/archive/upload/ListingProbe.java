package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.targets.BackupTarget;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells a target that has lost files from one that cannot list them. An S3 server that is stopping
 * may answer every listing with no keys. An uploader that believed it would skip the changes up to
 * its next full backup.
 */
final class ListingProbe {
    private static final System.Logger LOG = System.getLogger(ListingProbe.class.getName());
    private static final String FOLDER = ".probe/";

    private ListingProbe() {}

    /** Throws unless the target stores a file of this writer, and lists it. */
    static void run(BackupTarget target, long writer) throws IOException {
        // A folder ends with its last file, which would fail another member's write to it.
        String folder = FOLDER + Long.toHexString(writer) + "/";
        String name = "probe";
        List<String> listed = new ArrayList<>();
        target.write(folder + name, 1, out -> out.write(0));
        target.list(folder, listed::add);
        try {
            target.delete(folder + name);
        } catch (IOException failed) {
            // A target that forbids deletions can still take a backup.
            LOG.log(Level.DEBUG, "cannot delete the probe in " + target, failed);
        }
        if (!listed.contains(name)) {
            throw new IOException(target + " does not list a file that it has just stored");
        }
    }
}
