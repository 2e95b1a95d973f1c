package io.jangada.frontend.http;

import com.sun.management.UnixOperatingSystemMXBean;

import java.lang.management.ManagementFactory;

/**
 * Divides the process's file descriptors among connections, because a member stops when its
 * write-ahead log or its store cannot open a file. Of the descriptors that were free at the start,
 * files get a quarter, and at least {@link #FILES_MIN}. Peers get a third of the rest, up to {@link
 * #PEERS_MAX}, and clients the others.
 */
public final class FileDescriptorBudget {
    private static final System.Logger LOG = System.getLogger(FileDescriptorBudget.class.getName());
    static final int CLIENTS_MAX = 1 << 14;
    private static final int PEERS_MAX = 1000;
    private static final int CONNECTIONS_MIN = 16;

    /** An engine keeps 256 files open, and a repair has two engines. The rest is for the log. */
    private static final int FILES_MIN = 2 * 256 + 64;

    /** Under a limit that is too low for a large store, sockets still get half, up to this many. */
    private static final int SOCKETS_MIN = 192;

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
        if (clientShare(free) < WARNING_THRESHOLD) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "only %d file descriptors are free, so client connections are limited to %d; raise ulimit -n"
                            .formatted(free, Math.max(CONNECTIONS_MIN, clientShare(free))));
        }
        return free;
    }

    /**
     * Returns the connection limit of one client server.
     *
     * @param servers the number of servers that share the clients' budget
     */
    public static int clientConnectionsMax(int servers) {
        return Math.clamp(clientShare(FREE) / servers, CONNECTIONS_MIN, CLIENTS_MAX);
    }

    public static int peerConnectionsMax() {
        return Math.clamp(peerShare(FREE), CONNECTIONS_MIN, PEERS_MAX);
    }

    static long clientShare(long free) {
        return socketShare(free) - peerShare(free);
    }

    static long peerShare(long free) {
        return Math.min(socketShare(free) / 3, PEERS_MAX);
    }

    private static long socketShare(long free) {
        long sockets = free - Math.max(FILES_MIN, free / 4);
        return Math.max(sockets, Math.min(SOCKETS_MIN, free / 2));
    }
}
