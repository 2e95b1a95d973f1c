package io.jangada.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP proxy that can reset its connections or silently discard their traffic. */
final class FaultyProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final int targetPort;
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Set<Socket> targetSockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> halfOpen = ConcurrentHashMap.newKeySet();
    private final Queue<byte[]> resetCauses = new ConcurrentLinkedQueue<>();
    private volatile boolean discarding;
    private final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);

    FaultyProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Silently discards all further traffic in both directions. */
    void blackhole() {
        discarding = true;
    }

    /** Like {@link #blackhole}, once about this many more bytes have passed. */
    void blackholeAfter(long bytes) {
        bytesLeft.set(bytes);
    }

    /**
     * Acts as if the connecting host had rebooted: the target learns nothing of it, until it sends
     * on one of the present connections and gets a reset.
     */
    void makeHalfOpen() {
        halfOpen.addAll(targetSockets);
    }

    /** What the target sent on each half-open connection that has been reset. */
    List<byte[]> resetCauses() {
        return List.copyOf(resetCauses);
    }

    /** Resets the connections that are open. */
    void resetConnections() throws IOException {
        for (Socket socket = sockets.poll(); socket != null; socket = sockets.poll()) {
            try (Socket end = socket) {
                end.setSoLinger(true, 0);
            } catch (SocketException _) {
                // Its pump has already closed it, because the other end was reset.
            }
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket in = listener.accept();
                sockets.add(in);
                Socket out = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.add(out);
                targetSockets.add(out);
                Thread.ofVirtual().start(() -> pump(in, out));
                Thread.ofVirtual().start(() -> pump(out, in));
            }
        } catch (IOException _) {
            // The proxy was closed, or the target is not listening.
        }
    }

    private void pump(Socket from, Socket target) {
        try {
            InputStream in = from.getInputStream();
            OutputStream out = target.getOutputStream();
            byte[] bytes = new byte[8192];
            for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                if (halfOpen.contains(from)) {
                    resetCauses.add(Arrays.copyOf(bytes, read));
                    from.setSoLinger(true, 0);
                    from.close();
                } else if (!discarding
                        && !halfOpen.contains(target)
                        && bytesLeft.addAndGet(-read) > 0) {
                    out.write(bytes, 0, read);
                }
            }
        } catch (IOException _) {
            // The connection was reset.
        } finally {
            closeUnlessHalfOpen(from);
            closeUnlessHalfOpen(target);
        }
    }

    private void closeUnlessHalfOpen(Socket socket) {
        try {
            if (!halfOpen.contains(socket)) {
                socket.close();
            }
        } catch (IOException _) {
            // It is of no further use either way.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        resetConnections();
    }
}
