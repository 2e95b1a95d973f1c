package io.jangada.e2e.support;

import java.nio.file.Path;
import java.util.List;

/** The environment in which a cluster's members run: their network and their disks. */
public interface MemberEnvironment extends AutoCloseable {
    /**
     * Sets the environment up before the members start. Without the needed privileges the test is
     * skipped, unless {@code JANGADA_REQUIRE_TOOLS} is set.
     *
     * @param directory a directory for any files
     */
    void open(Path directory);

    /** Returns the address on which a member listens. */
    String host(int member);

    /** The directory for a member's data. */
    Path data(int member);

    /** Returns the command prefix that runs a program in a member's environment. */
    List<String> commandPrefix(int member);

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
        public String host(int member) {
            return "127.0.0.1";
        }

        @Override
        public Path data(int member) {
            return directory.resolve(EndToEndCluster.name(member));
        }

        @Override
        public List<String> commandPrefix(int member) {
            return List.of();
        }

        @Override
        public void close() {
            // The cluster removes its directory.
        }
    }
}
