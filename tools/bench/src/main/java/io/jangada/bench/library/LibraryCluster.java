package io.jangada.bench.library;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Three members of one Raft library in this JVM, connected over loopback, each with its own log
 * directory. Each member keeps a checksum of the commands that it applied, so that they can be
 * compared.
 */
interface LibraryCluster extends AutoCloseable {
    int MEMBERS = 3;

    /** The libraries that are compared, and their interfaces. All but two have only one group. */
    enum LibraryProduct {
        JANGADA,
        JRAFT,
        RAFT_NODE,
        RAFT_CLIENT,
        JRAFT_RPC;

        final String label = name().toLowerCase(Locale.ROOT);
    }

    /** The number of commands that a member applied, and the sum of their first eight bytes. */
    record AppliedTotals(long count, long sum) {
        static AppliedTotals of(List<CommandChecksum> replicas) {
            List<AppliedTotals> each = replicas.stream().map(CommandChecksum::current).toList();
            return new AppliedTotals(
                    each.stream().mapToLong(AppliedTotals::count).sum(),
                    each.stream().mapToLong(AppliedTotals::sum).sum());
        }
    }

    /** Starts three members of each group under {@code directory}. */
    static LibraryCluster start(LibraryProduct product, int groups, Path directory)
            throws IOException {
        return switch (product) {
            case JANGADA ->
                    groups == 1
                            ? new JangadaLibraryCluster(directory)
                            : new HostedLibraryCluster(groups, directory);
            case JRAFT -> new JraftLibraryCluster(groups, directory);
            case RAFT_NODE -> new EmbeddedCluster<>(directory, ChecksumMachine::new, false);
            case RAFT_CLIENT -> new EmbeddedCluster<>(directory, ChecksumMachine::new, true);
            case JRAFT_RPC -> new JraftRpcCluster(directory);
        };
    }

    /**
     * Proposes a command at the leader. {@code done} is called on a thread of the library, with
     * null once the leader has applied the command, or else with the reason for the failure.
     */
    void propose(byte[] command, Consumer<@Nullable String> done);

    /**
     * Directs subsequent proposals to the current leaders, and returns whether each group has one.
     */
    boolean locateLeaders();

    /** Returns what a member has applied so far; members are numbered from 0. */
    AppliedTotals applied(int member);

    @Override
    void close();

    /** Counts and sums commands. Only the apply thread writes; any thread may read. */
    final class CommandChecksum {
        private volatile AppliedTotals current = new AppliedTotals(0, 0);

        void add(ByteBuffer command) {
            AppliedTotals before = current;
            current =
                    new AppliedTotals(
                            before.count() + 1, before.sum() + command.getLong(command.position()));
        }

        void restore(AppliedTotals totals) {
            current = totals;
        }

        AppliedTotals current() {
            return current;
        }
    }
}
