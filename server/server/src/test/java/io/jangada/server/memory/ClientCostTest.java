package io.jangada.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.etcd.state.StateCosts;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import javax.management.JMException;
import javax.management.ObjectName;
import javax.net.ssl.SSLContext;

/**
 * Holds the charges for clients to the heap that they take, and the default budget to the clients
 * that release 0.5.0 served.
 */
@Tag("long")
final class ClientCostTest {
    private static final MemoryBudget DEFAULT_BUDGET =
            MemoryBudget.of(
                    0,
                    0,
                    MemoryBudget.heapShare(MemoryBudget.DEFAULT_BYTES),
                    MemoryBudget.HeapSource.BUDGET);

    // The limits of release 0.5.0, with its default budget.
    private static final int CONNECTIONS = 16_384;
    private static final int WATCH_CALLS = 6_400;
    private static final int WATCHING_CLIENTS = 6_090;
    private static final int WATCHERS = 116_000;
    private static final int LEASES = 526_000;

    private static final int CLIENTS = 200;
    private static final int MEASUREMENTS_MAX = 20;
    private static final long LEASE = 7;

    /** Each connection has one of each, and they hold all its other objects. */
    private static final List<String> OWNERS = List.of(".ClientConnection", ".StallMonitor");

    private static TestMember member;
    private static MemoryAccount account;
    private static int tlsPort;
    private static SSLContext tls;

    /** The bytes of one client. */
    private record Cost(long heap, long charge) {
        /** A charge may be rounded down by a few per cent. */
        long heapAtLeast() {
            return heap * 95 / 100;
        }
    }

    private interface Script {
        void run(RawClient client, int number) throws IOException;
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db").client("user");
        tlsPort = FreePorts.free();
        member =
                TestMember.start(
                        DEFAULT_BUDGET,
                        folder.resolve("data"),
                        "--listen-client-urls=http://127.0.0.1:0,https://127.0.0.1:" + tlsPort,
                        "--cert-file=" + certificates.file("db.crt"),
                        "--key-file=" + certificates.file("db.key"),
                        "--trusted-ca-file=" + certificates.file("ca.crt"),
                        "--client-cert-auth");
        account = member.memory();
        tls =
                ((JdkSslContext)
                                SslContextBuilder.forClient()
                                        .sslProvider(SslProvider.JDK)
                                        .trustManager(certificates.file("ca.crt").toFile())
                                        .keyManager(
                                                certificates.file("user.crt").toFile(),
                                                certificates.file("user.key").toFile())
                                        .build())
                        .context();
        RawClient client = new RawClient(false);
        client.call(
                "Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
        client.socket.close();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static void read(RawClient client) throws IOException {
        client.call(
                "KV/Range",
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setSerializable(true)
                        .build());
    }

    private static void watchAndRenew(RawClient client, int number) throws IOException {
        client.open("Watch/Watch", newWatcher(number));
        client.open(
                "Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(LEASE).build());
    }

    /** Every second watcher is of a range, and all have 50 bytes of keys. */
    private static WatchRequest newWatcher(int number) {
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder();
        if (number % 2 == 0) {
            create.setKey(ByteString.copyFromUtf8("%050d".formatted(number)));
        } else {
            create.setKey(ByteString.copyFromUtf8("%024d/".formatted(number)));
            create.setRangeEnd(ByteString.copyFromUtf8("%024d0".formatted(number)));
        }
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    @Test
    void idleConnection() throws Exception {
        Cost cost = measure(CLIENTS, false, (client, _) -> read(client));
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 5 / 4);
        assertThat(CONNECTIONS * cost.charge).isLessThan(account.bytesMax(MemoryKind.CONNECTIONS));
    }

    @Test
    void connectionWhoseTableOfHeadersIsFull() throws Exception {
        Cost cost =
                measure(
                        CLIENTS,
                        false,
                        (client, _) -> {
                            for (int i = 0; i < 80; i++) {
                                client.indexTimeout(50_000_000 + i);
                            }
                            read(client);
                        });
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 3 / 2);
    }

    @Test
    void http1Connection() throws Exception {
        Cost cost = measure(CLIENTS, false, (client, _) -> client.getVersion());
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 3 / 2);
    }

    @Test
    void clientWithAWatchAndALease() throws Exception {
        Cost cost = measure(CLIENTS, false, ClientCostTest::watchAndRenew);
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 4 / 3);
        long room = account.bytesMax(MemoryKind.STREAMS);
        assertThat(WATCH_CALLS * cost.charge + LEASES / 9 * StateCosts.LEASE_BYTES)
                .isLessThan(room);
        assertThat(WATCH_CALLS / 2 * cost.charge + (long) LEASES * StateCosts.LEASE_BYTES)
                .isLessThan(room);
    }

    @Test
    void clientWithACertificate() throws Exception {
        Cost cost = measure(CLIENTS / 4, true, ClientCostTest::watchAndRenew);
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 3 / 2);
        long total = 2L << 30;
        MemoryBudget large =
                MemoryBudget.of(
                        total, 0, MemoryBudget.heapShare(total), MemoryBudget.HeapSource.BUDGET);
        assertThat(10_000 * cost.charge).isLessThan(large.accountBytes() / 2);
    }

    @Test
    void goClientWithACertificateAmongMany() throws Exception {
        Cost cost =
                measure(
                        CLIENTS / 4,
                        true,
                        account.guaranteedBytes(MemoryKind.CONNECTIONS) + 1,
                        (client, number) -> {
                            read(client);
                            for (int i = 0; i < 80; i++) {
                                client.indexTimeout(50_000_000 + i);
                            }
                            watchAndRenew(client, number);
                        });
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 4 / 3);
        assertThat(WATCHING_CLIENTS * cost.charge)
                .isLessThan(
                        account.bytesMax(MemoryKind.STREAMS)
                                + account.guaranteedBytes(MemoryKind.CONNECTIONS));
    }

    @Test
    void watchersOnOneStream() throws Exception {
        int watchers = 2000;
        Cost cost =
                measure(
                        1,
                        false,
                        (client, _) -> {
                            client.open("Watch/Watch", newWatcher(0));
                            for (int i = 1; i < watchers; i++) {
                                client.send(newWatcher(i));
                            }
                        });
        assertThat(cost.charge).isBetween(cost.heapAtLeast(), cost.heap * 3 / 2);
        assertThat(cost.charge / watchers * WATCHERS)
                .isLessThan(account.bytesMax(MemoryKind.STREAMS) * 3 / 5);
    }

    private static long chargedBytes() {
        return account.usedBytes(MemoryKind.CONNECTIONS) + account.usedBytes(MemoryKind.STREAMS);
    }

    private static Cost measure(int count, boolean secure, Script script) throws Exception {
        return measure(count, secure, 0, script);
    }

    /**
     * The heap belongs to the whole JVM, where a thread or a cache of an earlier test may end at
     * any time. A measurement therefore counts only if it confirms two earlier ones.
     *
     * @param otherBytes what other connections hold while these clients connect
     */
    private static Cost measure(int count, boolean secure, long otherBytes, Script script)
            throws Exception {
        List<Cost> costs = new ArrayList<>();
        while (costs.size() < MEASUREMENTS_MAX) {
            Cost cost = measureOnce(count, secure, otherBytes, script);
            if (costs.stream()
                            .filter(other -> Math.abs(other.heap - cost.heap) < cost.heap / 100)
                            .count()
                    >= 2) {
                return cost;
            }
            costs.add(cost);
        }
        throw new AssertionError("no three measurements agree: " + costs);
    }

    /** Measures what the member frees when the clients leave, while their own objects stay. */
    private static Cost measureOnce(int count, boolean secure, long otherBytes, Script script)
            throws Exception {
        Await.until("earlier clients have left", () -> chargedBytes() == 0);
        List<RawClient> clients = new ArrayList<>();
        try (Reservation others = account.newClient().newReservation(MemoryKind.CONNECTIONS)) {
            others.forceResize(otherBytes);
            for (int i = 0; i < count; i++) {
                clients.add(new RawClient(secure));
                script.run(clients.getLast(), i);
            }
        }
        Heap before = Heap.measure();
        long charge = chargedBytes();
        for (RawClient client : clients) {
            client.socket.shutdownOutput();
        }
        Await.until("the clients have left", () -> chargedBytes() == 0);
        AtomicReference<Heap> after = new AtomicReference<>(before);
        Await.sparingly(
                "the event loops and their timers have let go",
                () ->
                        after.updateAndGet(_ -> Heap.measure()).owners
                                <= before.owners - (long) OWNERS.size() * count);
        long heap = before.bytes - after.get().bytes;
        for (RawClient client : clients) {
            client.socket.close();
        }
        return new Cost(heap / count, charge / count);
    }

    /** What a full collection leaves. */
    private record Heap(long bytes, long owners) {
        static Heap measure() {
            long bytes = 0;
            long owners = 0;
            for (String line : classHistogram().lines().toList()) {
                String[] row = line.trim().split(" +", -1);
                if (row.length > 3 && row[0].endsWith(":") && !row[3].contains("Filler")) {
                    long instances = Long.parseLong(row[1]);
                    bytes += Long.parseLong(row[2]);
                    owners += OWNERS.stream().anyMatch(row[3]::endsWith) ? instances : 0;
                }
            }
            return new Heap(bytes, owners);
        }

        private static String classHistogram() {
            try {
                return (String)
                        ManagementFactory.getPlatformMBeanServer()
                                .invoke(
                                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                        "gcClassHistogram",
                                        new Object[] {new String[0]},
                                        new String[] {String[].class.getName()});
            } catch (JMException unsupported) {
                throw new IllegalStateException(unsupported);
            }
        }
    }

    /** A connection that waits for the response to each request, and keeps none. */
    private static final class RawClient {
        private static final int DATA = 0;
        private static final int HEADERS = 1;
        private static final int SETTINGS = 4;
        private static final int WINDOW_UPDATE = 8;
        private static final int END_STREAM = 1;
        private static final int END_HEADERS = 4;
        private static final int HEADER_TABLE_SIZE = 1;
        private static final String TABLE_SIZE_ZERO = Character.toString(0x20);

        final Socket socket;
        private final Socket outer;
        private int stream = -1;
        private String indexedFields = "";
        private boolean hasTable = true;

        RawClient(boolean secure) throws IOException {
            int port = secure ? tlsPort : member.address().getPort();
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            outer =
                    secure
                            ? tls.getSocketFactory().createSocket(socket, "127.0.0.1", port, false)
                            : socket;
        }

        /** Adds a timeout to the next call, and to the member's table, as Go's client does. */
        void indexTimeout(int micros) {
            String name = indexedFields.isEmpty() ? "@" + literal("grpc-timeout") : "~";
            indexedFields += name + literal(micros + "u");
        }

        void call(String method, MessageLite request) throws IOException {
            write(headers(method) + message(request, END_STREAM));
            await(HEADERS, END_STREAM);
        }

        void open(String method, MessageLite request) throws IOException {
            write(headers(method) + message(request, 0));
            await(DATA, 0);
        }

        /** Sends a further request on the newest stream. */
        void send(MessageLite request) throws IOException {
            write(
                    frame(WINDOW_UPDATE, 0, stream, int32(100))
                            + frame(WINDOW_UPDATE, 0, 0, int32(100))
                            + message(request, 0));
            await(DATA, 0);
        }

        void getVersion() throws IOException {
            write("GET /version HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: curl\r\n\r\n");
            assertThat(outer.getInputStream().read(new byte[1024])).isPositive();
        }

        private String headers(String method) {
            String preface =
                    stream < 0
                            ? "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, "")
                            : "";
            stream += 2;
            String block =
                    (hasTable ? "" : TABLE_SIZE_ZERO)
                            + field(":method", "POST")
                            + field(":scheme", "http")
                            + field(":path", "/etcdserverpb." + method)
                            + field("content-type", "application/grpc")
                            + field("client-api-version", "3.6.0")
                            + (hasTable ? indexedFields : "");
            return preface + frame(HEADERS, END_HEADERS, stream, block);
        }

        private String message(MessageLite request, int flags) {
            String bytes = request.toByteString().toString(ISO_8859_1);
            return frame(DATA, flags, stream, "\0" + int32(bytes.length()) + bytes);
        }

        private void write(String bytes) throws IOException {
            outer.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        }

        private void await(int type, int flags) throws IOException {
            DataInputStream in = new DataInputStream(outer.getInputStream());
            boolean found = false;
            while (!found) {
                int lengthAndType = in.readInt();
                int flagsRead = in.readUnsignedByte();
                found =
                        in.readInt() == stream
                                && (lengthAndType & 0xff) == type
                                && (flagsRead & flags) == flags;
                ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(lengthAndType >>> Byte.SIZE));
                while ((lengthAndType & 0xff) == SETTINGS && payload.hasRemaining()) {
                    int setting = payload.getShort();
                    int value = payload.getInt();
                    hasTable &= setting != HEADER_TABLE_SIZE || value > 0;
                }
            }
        }

        private static String field(String name, String value) {
            return "\0" + literal(name) + literal(value);
        }

        private static String literal(String text) {
            return (char) text.length() + text;
        }

        private static String frame(int type, int flags, int stream, String payload) {
            return int32(payload.length() << Byte.SIZE | type)
                    + (char) flags
                    + int32(stream)
                    + payload;
        }

        private static String int32(int value) {
            return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), ISO_8859_1);
        }
    }
}
