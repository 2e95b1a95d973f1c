package io.jangada.backup.archive.spool;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** The folder in which a member keeps its {@link ChangeSpool}. Any thread may call. */
public interface SpoolDisk {
    /** A folder that does not exist is empty. */
    List<String> list() throws IOException;

    InputStream read(String name) throws IOException;

    /** Creates or empties a file. A power cut may lose any part of it. */
    OutputStream create(String name) throws IOException;

    /** Replaces a small file, atomically and durably. */
    void replace(String name, byte[] contents) throws IOException;

    /** Deletes a file, if it exists. */
    void delete(String name) throws IOException;

    /** Makes the deletions durable. */
    void sync() throws IOException;

    long size(String name);

    long usableBytes();
}
