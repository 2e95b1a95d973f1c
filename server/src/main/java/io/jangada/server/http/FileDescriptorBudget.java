package io.jangada.server.http;

import com.sun.management.UnixOperatingSystemMXBean;

import java.lang.management.ManagementFactory;

/**
 * Divides the process's file descriptors among connections, because a member stops when its
 * write-ahead log cannot open a file. Clients get half of the descriptors that were free at the
 * start, and peers get a quarter.
 */
public final class FileDescriptorBudget {
    private static final System.Logger LOG = System.getLogger(FileDescriptorBudget.class.getName());
    private static final int CLIENTS_MAX = 1 << 14;
    private static final int PEERS_MAX = 1000;
    private static final int CONNECTIONS_MIN = 16;

    /** A client connection limit below this causes a warning. */
    private static final int WARNING_THRESHOLD = 1000;

    private static final long FREE = countFree();

    private FileDescriptorBudget() {}

    private static long countFree() {
        if (!(ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system)) {
            return Long.MAX_VALUE;
        }
        long free = system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount();
        if (free / 2 < WARNING_THRESHOLD) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "only %d file descriptors are free, so client connections are limited to %d; raise ulimit -n"
                            .formatted(free, Math.max(CONNECTIONS_MIN, free / 2)));
        }
        return free;
    }

    /**
     * Returns the connection limit of one client server.
     *
     * @param servers the number of servers that share the clients' budget
     */
    public static int clientConnectionsMax(int servers) {
        return Math.clamp(FREE / 2 / servers, CONNECTIONS_MIN, CLIENTS_MAX);
    }

    public static int peerConnectionsMax() {
        return Math.clamp(FREE / 4, CONNECTIONS_MIN, PEERS_MAX);
    }
}
