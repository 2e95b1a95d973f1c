package io.jangada.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.RawArguments;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/**
 * The training run for the command line's ahead-of-time (AOT) cache. It runs the common commands
 * against a gRPC server in this process, so that the JVM records the classes of a whole call. The
 * JVM loads every recorded class at each start, so rare commands are left out.
 */
public final class CliTraining {
    private static final List<String> COMMANDS =
            List.of(
                    "get key",
                    "get --prefix key --limit 10 -w json",
                    "put key value",
                    "del key",
                    "txn",
                    "lease grant 60",
                    "member list -w table",
                    "endpoint status",
                    "endpoint health",
                    "--user name:password get key",
                    "version");

    private static final String TXN = "value(\"key\") = \"a\"\n\nput key b\n\nget key\n\n";

    private CliTraining() {}

    /** Fails with an exception unless every command succeeds. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        LibrarySettings.apply();
        Class.forName("io.jangada.cli.Main");
        run();
    }

    static void run() throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        Server server =
                NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                        .fallbackHandlerRegistry(new FixedResponses())
                        .build()
                        .start();
        try {
            // A build can keep the machine busy for longer than the default timeouts.
            String flags = "--dial-timeout 60s --command-timeout 60s --endpoints 127.0.0.1:";
            for (String command : COMMANDS) {
                runCommand(flags + server.getPort() + " " + command);
            }
        } finally {
            server.shutdownNow();
        }
    }

    private static void runCommand(String line) {
        CommandConsole console =
                new CommandConsole(
                        new ByteArrayInputStream(TXN.getBytes(ISO_8859_1)),
                        OutputStream.nullOutputStream(),
                        System.err);
        int status = CommandRunner.run(RawArguments.of(line.split(" ")), Map.of(), console);
        if (status != 0) {
            throw new IllegalStateException("\"" + line + "\" exited with status " + status);
        }
    }

    /** Answers every unary method, whatever the request. */
    private static final class FixedResponses extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            MethodDescriptor.Marshaller<Message> anyMessage =
                    ProtoUtils.marshaller(Empty.getDefaultInstance());
            return ServerMethodDefinition.create(
                    MethodDescriptor.newBuilder(anyMessage, anyMessage)
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(name)
                            .build(),
                    ServerCalls.asyncUnaryCall((request, responses) -> {
                        responses.onNext(response(name));
                        responses.onCompleted();
                    }));
        }

        private static Message response(String method) {
            ResponseHeader header = ResponseHeader.newBuilder().setRevision(1).build();
            ByteString key = ByteString.copyFromUtf8("key");
            return switch (method) {
                case "etcdserverpb.KV/Range" ->
                        RangeResponse.newBuilder()
                                .setHeader(header)
                                .addKvs(KeyValue.newBuilder().setKey(key).setValue(key))
                                .build();
                case "etcdserverpb.Cluster/MemberList" ->
                        MemberListResponse.newBuilder()
                                .setHeader(header)
                                .addMembers(Member.newBuilder().setName("a").addPeerURLs("a:1"))
                                .build();
                // The header is the first field of every response.
                default -> PutResponse.newBuilder().setHeader(header).build();
            };
        }
    }
}
