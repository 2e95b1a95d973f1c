package io.jangada.e2e.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy between two loopback ports that can cut its connections. */
public final class CuttingProxy implements AutoCloseable {
    private static final int BUFFER = 1 << 14;

    private final ServerSocket server = new ServerSocket();
    private final int target;
    // Every connection has threads of its own; the list is guarded by itself.
    private final List<SocketPair> connections = new ArrayList<>();
    // The next read of at least this many bytes is the last on its connection. Set by the test.
    private final AtomicInteger cutThresholdBytes = new AtomicInteger(Integer.MAX_VALUE);
    private final AtomicInteger cutsAfterData = new AtomicInteger();

    private record SocketPair(Socket in, Socket out) {
        void close() {
            try (in;
                    out) {
                // Reset the connection and discard the data in transit.
                in.setSoLinger(true, 0);
                out.setSoLinger(true, 0);
            } catch (IOException gone) {
                // The socket is closed already.
            }
        }

        /**
         * Closes the connection so that forwarded data still arrives, but no response comes back.
         */
        void closeAfterFlush() {
            try (in;
                    out) {
                in.setSoLinger(true, 0);
            } catch (IOException gone) {
                // The socket is closed already.
            }
        }
    }

    private CuttingProxy(int port, int target) throws IOException {
        this.target = target;
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    public static CuttingProxy start(int port, int target) {
        try {
            CuttingProxy proxy = new CuttingProxy(port, target);
            Thread.startVirtualThread(proxy::accept);
            return proxy;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException ended) {
                // The proxy is closed, or the target member is down and the connecting member will
                // retry.
            }
        }
    }

    private void connect(Socket in) throws IOException {
        Socket out = new Socket();
        SocketPair connection = new SocketPair(in, out);
        try {
            out.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
            in.setTcpNoDelay(true);
            out.setTcpNoDelay(true);
        } catch (IOException absent) {
            connection.close();
            throw absent;
        }
        synchronized (connections) {
            connections.add(connection);
        }
        Thread.startVirtualThread(() -> forward(connection, in, out, true));
        Thread.startVirtualThread(() -> forward(connection, out, in, false));
    }

    private void forward(SocketPair connection, Socket from, Socket to, boolean toTarget) {
        byte[] buffer = new byte[BUFFER];
        try {
            InputStream input = from.getInputStream();
            OutputStream output = to.getOutputStream();
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                output.write(buffer, 0, count);
                if (toTarget && claimCut(count)) {
                    connection.closeAfterFlush();
                }
            }
        } catch (IOException ended) {
            // Closed by the proxy or by a member.
        }
        connection.close();
        synchronized (connections) {
            connections.remove(connection);
        }
    }

    private boolean claimCut(int count) {
        int bytes = cutThresholdBytes.get();
        boolean last = count >= bytes && cutThresholdBytes.compareAndSet(bytes, Integer.MAX_VALUE);
        cutsAfterData.addAndGet(last ? 1 : 0);
        return last;
    }

    /**
     * Forwards one more read of at least {@code bytes} to the target, then cuts that connection
     * before any response returns.
     */
    public void cutAfter(int bytes) {
        cutThresholdBytes.set(bytes);
    }

    /** Returns how many connections {@link #cutAfter} has cut. */
    public int cutsAfterData() {
        return cutsAfterData.get();
    }

    /** Cuts one of the connections, if there is any. */
    public boolean cut(Random random) {
        SocketPair chosen;
        synchronized (connections) {
            if (connections.isEmpty()) {
                return false;
            }
            chosen = connections.get(random.nextInt(connections.size()));
        }
        chosen.close();
        return true;
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        synchronized (connections) {
            List.copyOf(connections).forEach(SocketPair::close);
        }
    }
}
