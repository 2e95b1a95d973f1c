package io.jangada.server.etcd.standby;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** A TCP relay on the loopback that passes only as many bytes of responses as a test allows. */
final class MeteredRelay implements AutoCloseable {
    private static final int CONNECTION_BYTES = 256 << 10;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Semaphore allowance = new Semaphore(0);

    /** Each new connection passes 256 KiB, and then waits for {@link #release}. */
    MeteredRelay(int port) throws IOException {
        var _ = threads.submit(() -> accept(port));
    }

    private Void accept(int port) throws IOException {
        while (true) {
            Socket near = listener.accept();
            Socket far = new Socket(InetAddress.getLoopbackAddress(), port);
            Semaphore responses = new Semaphore(CONNECTION_BYTES);
            allowance = responses;
            var _ = threads.submit(() -> relay(near, far, new Semaphore(Integer.MAX_VALUE)));
            var _ = threads.submit(() -> relay(far, near, responses));
        }
    }

    private static Void relay(Socket from, Socket to, Semaphore bytes)
            throws IOException, InterruptedException {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            byte[] buffer = new byte[16 << 10];
            for (int size = in.read(buffer); size >= 0; size = in.read(buffer)) {
                bytes.acquire(size);
                to.getOutputStream().write(buffer, 0, size);
            }
        }
        return null;
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Whether the latest connection waits. */
    boolean isHolding() {
        return allowance.hasQueuedThreads();
    }

    /** Lets the latest connection pass everything. */
    void release() {
        allowance.release(1 << 30);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
