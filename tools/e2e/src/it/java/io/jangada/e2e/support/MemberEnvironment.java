package io.jangada.e2e.support;

import io.jangada.testing.cluster.MemberHosts;

import java.nio.file.Path;

/** The environment in which a cluster's members run: their network and their disks. */
public interface MemberEnvironment extends MemberHosts, AutoCloseable {
    /**
     * Sets the environment up before the members start. Without the needed privileges the test is
     * skipped, unless {@code JANGADA_REQUIRE_TOOLS} is set.
     *
     * @param directory a directory for any files
     */
    void open(Path directory);

    /** The directory for a member's data. */
    Path data(int member);

    /** Removes the environment after the members have exited. */
    @Override
    void close();

    /** All members on loopback, with their data in one parent directory. */
    final class Loopback implements MemberEnvironment {
        private Path directory = Path.of("");

        @Override
        public void open(Path parent) {
            directory = parent;
        }

        @Override
        public Path data(int member) {
            return directory.resolve(EndToEndCluster.name(member));
        }

        @Override
        public void close() {
            // The cluster removes its directory.
        }
    }
}
