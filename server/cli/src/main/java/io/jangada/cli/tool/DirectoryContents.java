package io.jangada.cli.tool;

import io.jangada.kv.Histories;
import io.jangada.kv.store.Store;
import io.jangada.server.datadir.DirectoryCopy;

import java.util.List;

/**
 * What {@code verify} and {@code repair} keep of a {@link DirectoryCopy}, whose methods have the
 * same names.
 */
record DirectoryContents(
        long revision,
        long keys,
        Histories histories,
        long index,
        long entriesLeftOut,
        List<String> omissions,
        boolean isOnlyMember) {
    static DirectoryContents of(DirectoryCopy copy) {
        Store store = copy.database().store();
        return new DirectoryContents(
                store.revision(),
                store.keys(),
                store.histories(),
                copy.position().index(),
                copy.entriesLeftOut(),
                copy.omissions(),
                copy.isOnlyMember());
    }
}
