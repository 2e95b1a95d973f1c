package io.jangada.server.etcd.standby;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A TCP relay on the loopback that passes no more responses after a request with a marker. */
final class LossyRelay implements AutoCloseable {
    static final String MARKER = "lose-the-answer";

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile @Nullable Socket muted;

    LossyRelay(int port) throws IOException {
        var _ = threads.submit(() -> accept(port));
    }

    private Void accept(int port) throws IOException {
        while (true) {
            Socket near = listener.accept();
            Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
            var _ = threads.submit(() -> relay(near, far, true));
            var _ = threads.submit(() -> relay(far, near, false));
        }
    }

    private Void relay(Socket from, Socket to, boolean hasRequests) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[16 << 10];
            for (int size; (size = from.getInputStream().read(buffer)) >= 0; ) {
                if (hasRequests && new String(buffer, 0, size, ISO_8859_1).contains(MARKER)) {
                    muted = from;
                }
                if (!to.equals(muted)) {
                    to.getOutputStream().write(buffer, 0, size);
                }
            }
        }
        return null;
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Closes the connection that has carried the marker. */
    void cut() throws IOException {
        Objects.requireNonNull(muted).close();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
