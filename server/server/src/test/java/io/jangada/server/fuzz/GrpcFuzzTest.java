package io.jangada.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Fuzz;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Fuzzes every gRPC method with random messages and malformed bytes. */
@Isolated("the test counts the allocations of the whole JVM")
final class GrpcFuzzTest {
    private static final int SHOWN_MAX = 2000;

    /** Protobuf tags and lengths that announce more bytes than follow. */
    private static final List<String> TOKENS =
            List.of("\n\u007f", "\u0012\u0000", "\n\u0002\n\u0000", "\u000b", "\f", "\0", "\u007f");

    /** Calls that wait for other clients, or forever. */
    private static final List<String> BLOCKING =
            List.of("Watch/Watch", "Health/Watch", "Lock/Lock", "/Campaign", "/Observe");

    private static final int BLOCKING_DEADLINE_MILLIS = 200;

    /** Every call except AuthEnable, after which only root would be served. */
    private static final List<Call> CALLS =
            Stream.of(
                            KVGrpc.getServiceDescriptor(),
                            WatchGrpc.getServiceDescriptor(),
                            LeaseGrpc.getServiceDescriptor(),
                            ClusterGrpc.getServiceDescriptor(),
                            MaintenanceGrpc.getServiceDescriptor(),
                            AuthGrpc.getServiceDescriptor(),
                            LockGrpc.getServiceDescriptor(),
                            ElectionGrpc.getServiceDescriptor(),
                            HealthGrpc.getServiceDescriptor())
                    .map(ServiceDescriptor::getMethods)
                    .flatMap(methods -> methods.stream().map(Call::of))
                    .filter(call -> !call.name().endsWith("/AuthEnable"))
                    .toList();

    @TempDir static Path directory;
    private static TestMember member;

    private final FuzzCallTracker tracker = new FuzzCallTracker();

    /** A method whose requests are sent as raw bytes, so that they can be malformed. */
    private record Call(MethodDescriptor<byte[], byte[]> method, Message prototype) {
        static Call of(MethodDescriptor<?, ?> method) {
            PrototypeMarshaller<?> messages =
                    (PrototypeMarshaller<?>) method.getRequestMarshaller();
            return new Call(
                    method.toBuilder(Raw.BYTES, Raw.BYTES).build(),
                    (Message) Objects.requireNonNull(messages.getMessagePrototype()));
        }

        String name() {
            return method.getFullMethodName();
        }

        boolean isBlocking() {
            return BLOCKING.stream().anyMatch(name()::endsWith);
        }

        boolean parses(byte[] bytes) {
            try {
                return prototype.getParserForType().parseFrom(bytes) != null;
            } catch (InvalidProtocolBufferException malformed) {
                return false;
            }
        }
    }

    private enum Raw implements MethodDescriptor.Marshaller<byte[]> {
        BYTES;

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory, "--bcrypt-cost=4");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @Test
    void respondsToEmptyAndTruncatedMessages() throws Exception {
        for (Call call : CALLS) {
            for (byte[] message : new byte[][] {{}, {10}, {10, 127}}) {
                tracker.callStarted(message.length);
                send(call, message);
            }
        }
        tracker.awaitAndVerify();
    }

    /** The member must reject the message before it has buffered all of it. */
    @Test
    void rejectsOversizedMessageWithoutBufferingIt() {
        assertThatThrownBy(() -> putOf64MiB("identity"))
                .hasMessageMatching(
                        "RESOURCE_EXHAUSTED: grpc: received message larger than max"
                                + " \\(67108864 vs. 2097152\\)");
    }

    /** The request is 64 KiB of gzip that expands to a put of 64 MiB. */
    @Test
    void rejectsDecompressionBombWithoutExpandingIt() {
        // The count includes the member's background work, but an expansion would show every time.
        assertThat(
                        LongStream.generate(GrpcFuzzTest::bytesAllocatedForBomb)
                                .limit(3)
                                .anyMatch(bytes -> bytes < (64 + 16) << 20))
                .as("one of three attempts allocates little more than the request")
                .isTrue();
    }

    private static long bytesAllocatedForBomb() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getTotalThreadAllocatedBytes();
        assertThatThrownBy(() -> putOf64MiB("gzip")).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        return threads.getTotalThreadAllocatedBytes() - before;
    }

    private static void putOf64MiB(String compression) {
        byte[] put = new byte[64 << 20];
        byte[] head = {
            0x12, (byte) 0xfa, (byte) 0xff, (byte) 0xff, 0x1f
        }; // the value: all the rest
        System.arraycopy(head, 0, put, 0, head.length);
        byte[] _ =
                ClientCalls.blockingUnaryCall(
                        member.channel(),
                        KVGrpc.getPutMethod().toBuilder(Raw.BYTES, Raw.BYTES).build(),
                        CallOptions.DEFAULT
                                .withCompression(compression)
                                .withDeadlineAfter(1, TimeUnit.MINUTES),
                        put);
    }

    @Test
    @Tag("fuzz")
    void everyRandomCallEndsWithoutInternalError() throws Exception {
        Fuzz fuzz = new Fuzz();
        Random random = fuzz.random();
        RandomMessageGenerator messages = new RandomMessageGenerator(random);
        InputMutator mutations = new InputMutator(random, TOKENS);
        while (fuzz.nextRound()) {
            Call call = CALLS.get(random.nextInt(CALLS.size()));
            byte[] message =
                    messages.generate(call.prototype().getDescriptorForType()).toByteArray();
            if (random.nextInt(4) == 0) {
                message = mutations.mutate(List.of(message));
            }
            tracker.callStarted(message.length);
            send(call, message);
        }
        tracker.awaitAndVerify();
        assertThat(member.body("/health?exclude=NOSPACE")).contains("\"true\"");
    }

    private void send(Call call, byte[] message) {
        long millis =
                call.isBlocking()
                        ? BLOCKING_DEADLINE_MILLIS
                        : 1000L * FuzzCallTracker.TIMEOUT_SECONDS;
        ClientCall<byte[], byte[]> sending =
                member.channel()
                        .newCall(
                                call.method(),
                                CallOptions.DEFAULT.withDeadlineAfter(
                                        millis, TimeUnit.MILLISECONDS));
        sending.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        sending.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (isInternalError(call, status) && call.parses(message)) {
                            tracker.recordFault(call.name() + " " + shown(message) + ": " + status);
                        }
                        tracker.callEnded();
                    }
                },
                new Metadata());
        sending.request(1);
        sending.sendMessage(message);
        sending.halfClose();
    }

    /** etcd also uses {@code UNKNOWN} for some regular errors; their message identifies them. */
    private static boolean isInternalError(Call call, Status status) {
        String description = String.valueOf(status.getDescription());
        return switch (status.getCode()) {
            case UNKNOWN ->
                    !description.matches(
                            "(etcdserver|election|mutex|bcrypt): .*|\"leader\" field .*");
            case INTERNAL, DATA_LOSS, CANCELLED -> true;
            case DEADLINE_EXCEEDED -> !call.isBlocking();
            default -> false;
        };
    }

    private static String shown(byte[] message) {
        String hex = HexFormat.of().formatHex(message);
        return hex.substring(0, Math.min(hex.length(), SHOWN_MAX));
    }
}
