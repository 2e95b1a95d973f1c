package io.jangada.backup.archive;

import java.io.IOException;

/** Something that uses the target, and may fail with it. */
interface TargetWork {
    void run() throws IOException;
}
