package io.jangada.backup.archive.targets;

import java.io.IOException;

/** Something that uses the target, and may fail with it. */
public interface TargetWork {
    void run() throws IOException;
}
