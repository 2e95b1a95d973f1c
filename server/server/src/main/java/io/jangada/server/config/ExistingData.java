package io.jangada.server.config;

import java.nio.file.Path;
import java.util.List;

/**
 * A read-only view of a data directory, through which {@link ServerConfig} inspects it without
 * depending on its layout. No method writes to the directory.
 */
public interface ExistingData {
    /** Whether a member was bootstrapped in {@code directory}. */
    boolean hasMember(Path directory);

    /**
     * Whether {@code directory} holds a member with the name and the cluster token of {@code
     * flags}. If so, adds a warning when {@code cluster} differs from its initial cluster.
     */
    boolean hasMatchingMember(
            Flags flags, Path directory, InitialCluster cluster, List<String> warnings)
            throws StartupException;

    /** Throws if a new member would start in or beside the data of another program. */
    void checkForeignData(Flags flags, Path directory, List<String> warnings)
            throws StartupException;
}
