package io.jangada.e2e.limits;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** A kind of abusive client behaviour against a test cluster. Each runs on one thread. */
enum HostileTraffic {
    /** Connections that send nothing, or only the HTTP/2 preface. */
    IDLE(10_000, 0) {
        @Override
        byte[] firstBytes(int number) {
            return number % 2 == 0 ? new byte[0] : Http2Bytes.PREFACE;
        }
    },

    /** Requests that never end and arrive a byte at a time: headers, bodies and HTTP/2 frames. */
    SLOW(1000, 0) {
        @Override
        byte[] firstBytes(int number) {
            return switch (number % 3) {
                case 0 -> text("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nX: ");
                case 1 -> put("Content-Length: 99999", "");
                default -> Http2Bytes.call(new byte[] {0, 0, 1, 0, 0});
            };
        }

        @Override
        byte[] periodicBytes() {
            return text("x");
        }
    },

    /** The maximum value in every length field. */
    LENGTHS(0, 200) {
        @Override
        byte[] firstBytes(int number) {
            byte[] longest = {-1, -1, -1};
            return switch (number % 4) {
                case 0 -> put("Content-Length: 9223372036854775807", "{");
                case 1 -> put("Transfer-Encoding: chunked", "7fffffff\r\n{");
                case 2 -> Http2Bytes.call(new byte[] {0, 127, -1, -1, -1, 10});
                default ->
                        Http2Bytes.joined(
                                Http2Bytes.PREFACE, longest, new byte[] {0, 0, 0, 0, 0, 1});
            };
        }
    },

    /** JSON that is nested as deeply as the request size allows. */
    NESTING(0, 10) {
        @Override
        byte[] firstBytes(int number) {
            String body =
                    switch (number % 3) {
                        case 0 -> "{\"success\":[{\"request_txn\":".repeat(40_000);
                        case 1 -> "{\"a\":" + "[".repeat(1_000_000);
                        default -> "{}".repeat(500_000);
                    };
            String head = "POST /v3/kv/txn HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
            return text(head + body.length() + "\r\n\r\n" + body);
        }
    },

    /** Client and peer calls whose messages are random bytes of the declared length. */
    NOISE(0, 200) {
        @Override
        byte[] firstBytes(int number) {
            byte[] message = new byte[1 << 14];
            new Random(number).nextBytes(message);
            ByteBuffer.wrap(message).put((byte) 0).putInt(message.length - 5);
            return Http2Bytes.call(
                    number % 2 == 0 ? "/etcdserverpb.KV/Txn" : "/jangada.peer.Peer/Frames",
                    message);
        }
    },

    /** TLS handshakes that never end and arrive a byte at a time. */
    SLOW_HANDSHAKES(1000, 0) {
        @Override
        byte[] firstBytes(int number) {
            return Arrays.copyOf(hello(number), 20);
        }

        @Override
        byte[] periodicBytes() {
            return text("x");
        }
    },

    /** TLS handshakes that cost the server a key and a signature, and are then left half open. */
    HANDSHAKES(0, 20) {
        @Override
        byte[] firstBytes(int number) {
            return hello(number);
        }
    };

    private static final byte[] HELLO = clientHello();
    private static final byte[] GRPC_HELLO = clientHello("h2");

    private static final int OPEN_MAX = 50;

    private final int held;
    private final int perSecond;

    /**
     * @param held the number of connections that stay open
     * @param perSecond further connections per second, closed after the server has had time to
     *     respond
     */
    HostileTraffic(int held, int perSecond) {
        this.held = held;
        this.perSecond = perSecond;
    }

    /** Returns the first bytes that connection {@code number} sends. */
    abstract byte[] firstBytes(int number);

    /** Returns the bytes that each open connection sends every second. */
    byte[] periodicBytes() {
        return new byte[0];
    }

    private static byte[] hello(int number) {
        return number % 2 == 0 ? HELLO : GRPC_HELLO;
    }

    private static byte[] clientHello(String... protocols) {
        try {
            SSLEngine client = SSLContext.getDefault().createSSLEngine();
            client.setUseClientMode(true);
            SSLParameters parameters = client.getSSLParameters();
            parameters.setApplicationProtocols(protocols);
            client.setSSLParameters(parameters);
            ByteBuffer out = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
            int bytes = client.wrap(ByteBuffer.allocate(0), out).bytesProduced();
            return Arrays.copyOf(out.array(), bytes);
        } catch (GeneralSecurityException | SSLException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns an HTTP/1.1 put with this header and body. */
    private static byte[] put(String header, String body) {
        return text("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\n\r\n" + body);
    }

    /** Starts against {@code endpoint}. The held connections are open when this returns. */
    RunningTraffic start(String endpoint) throws IOException {
        int colon = endpoint.lastIndexOf(':');
        RunningTraffic running =
                new RunningTraffic(
                        new InetSocketAddress(
                                endpoint.substring(0, colon),
                                Integer.parseInt(endpoint.substring(colon + 1))));
        for (int i = 0; i < held; i++) {
            running.open(i);
        }
        running.thread.start();
        return running;
    }

    /** The running traffic, which continues until it is closed. */
    final class RunningTraffic implements AutoCloseable {
        private final InetSocketAddress address;
        // Closed by another thread, which also wakes the sending thread from a blocked write.
        private final ConcurrentLinkedDeque<Socket> sockets = new ConcurrentLinkedDeque<>();
        private final Thread thread = Thread.ofPlatform().unstarted(this::sendUntilStopped);
        private final AtomicInteger opened = new AtomicInteger();
        private volatile boolean stopped;

        private RunningTraffic(InetSocketAddress address) {
            this.address = address;
        }

        private void open(int number) throws IOException {
            Socket socket = new Socket();
            opened.incrementAndGet();
            sockets.add(socket);
            try {
                socket.connect(address);
            } catch (ConnectException notListening) {
                throw notListening;
            } catch (SocketException closedByServer) {
                return; // the server closed it before connect returned
            }
            send(socket, firstBytes(number));
        }

        /** Returns the number of connections opened so far. */
        int opened() {
            return opened.get();
        }

        /** Sends bytes, unless the server has closed the connection. */
        private static void send(Socket socket, byte[] bytes) {
            try {
                OutputStream out = socket.getOutputStream();
                out.write(bytes);
            } catch (IOException closed) {
                // Closing it is the correct reaction of the server.
            }
        }

        private void sendUntilStopped() {
            int number = 0;
            while (!stopped) {
                LockSupport.parkNanos(1_000_000_000L / Math.max(1, perSecond));
                try {
                    if (perSecond > 0) {
                        open(number++);
                    }
                    while (sockets.size() > Math.max(held, OPEN_MAX)) {
                        sockets.removeFirst().close();
                    }
                } catch (IOException refused) {
                    // Continue with the next connection.
                }
                byte[] periodic = periodicBytes();
                if (periodic.length > 0) {
                    sockets.forEach(socket -> send(socket, periodic));
                }
            }
        }

        @Override
        public void close() throws IOException {
            stopped = true;
            closeAll();
            try {
                thread.join();
            } catch (InterruptedException stopped) {
                throw new IllegalStateException(stopped);
            }
            closeAll(); // including a socket that was opened in the meantime
        }

        private void closeAll() throws IOException {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Just enough HTTP/2 to start a gRPC call. */
    private static final class Http2Bytes {
        private static final byte[] PREFACE =
                joined(text("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(4, 0, 0, new byte[0]));

        /** Returns the start of a Put call with these message bytes. The request never ends. */
        static byte[] call(byte[] message) {
            return call("/etcdserverpb.KV/Put", message);
        }

        private static byte[] call(String path, byte[] message) {
            ByteArrayOutputStream head = new ByteArrayOutputStream();
            for (String[] field :
                    new String[][] {
                        {":method", "POST"},
                        {":scheme", "http"},
                        {":path", path},
                        {":authority", "a"},
                        {"content-type", "application/grpc"},
                        {"te", "trailers"}
                    }) {
                head.write(0); // an HPACK literal without indexing
                for (String part : field) {
                    head.write(part.length());
                    head.writeBytes(text(part));
                }
            }
            int endHeaders = 4;
            return joined(
                    PREFACE, frame(1, endHeaders, 1, head.toByteArray()), frame(0, 0, 1, message));
        }

        private static byte[] frame(int type, int flags, int stream, byte[] payload) {
            return ByteBuffer.allocate(9 + payload.length)
                    .put((byte) 0)
                    .putShort((short) payload.length)
                    .put((byte) type)
                    .put((byte) flags)
                    .putInt(stream)
                    .put(payload)
                    .array();
        }

        static byte[] joined(byte[]... parts) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            Arrays.stream(parts).forEach(all::writeBytes);
            return all.toByteArray();
        }
    }
}
