package io.jangada.bench.scenario;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import org.HdrHistogram.Histogram;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Measures the least that a durable write can take on this machine: one round trip on loopback, to
 * a thread that fsyncs the request before it answers.
 */
public final class LatencyFloor {
    private static final int REQUEST_BYTES = 256;
    private static final int BLOCK_BYTES = 4096;
    private static final int BLOCKS = 1024;

    private LatencyFloor() {}

    /** Returns the median of sequential writes to a temporary file in {@code directory}. */
    public static double medianMillis(Path directory, double seconds)
            throws IOException, InterruptedException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var file =
                        FileChannel.open(
                                directory.resolve("floor"), CREATE_NEW, WRITE, DELETE_ON_CLOSE);
                var listener = new ServerSocket(0, 1, loopback);
                var client = new Socket(loopback, listener.getLocalPort())) {
            // Overwriting allocated blocks changes no metadata.
            for (int i = 0; i < BLOCKS; i++) {
                file.write(ByteBuffer.allocate(BLOCK_BYTES));
            }
            file.force(true);
            FutureTask<Long> server = new FutureTask<>(() -> serve(listener, file));
            Thread.ofPlatform().name("floor").daemon().start(server);
            Histogram latencies = request(client, seconds);
            if (server.get() != latencies.getTotalCount()) {
                throw new EOFException("the floor's server did not write every request");
            }
            return latencies.getValueAtPercentile(50) / 1e6;
        } catch (ExecutionException failed) {
            throw new IOException("the floor's server failed: " + failed.getCause(), failed);
        }
    }

    private static Histogram request(Socket client, double seconds) throws IOException {
        Histogram latencies = new Histogram(3);
        byte[] request = new byte[REQUEST_BYTES];
        client.setTcpNoDelay(true);
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        boolean answered;
        do {
            long startNanos = System.nanoTime();
            client.getOutputStream().write(request);
            answered = client.getInputStream().read() >= 0;
            latencies.recordValue(System.nanoTime() - startNanos);
        } while (answered && System.nanoTime() < endNanos);
        client.shutdownOutput();
        return latencies;
    }

    private static long serve(ServerSocket listener, FileChannel file) throws IOException {
        try (Socket socket = listener.accept()) {
            socket.setTcpNoDelay(true);
            byte[] request = new byte[REQUEST_BYTES];
            long written = 0;
            while (socket.getInputStream().readNBytes(request, 0, REQUEST_BYTES) == REQUEST_BYTES) {
                file.write(ByteBuffer.wrap(request), (written++ % BLOCKS) * BLOCK_BYTES);
                file.force(false);
                socket.getOutputStream().write(0);
            }
            return written;
        }
    }
}
