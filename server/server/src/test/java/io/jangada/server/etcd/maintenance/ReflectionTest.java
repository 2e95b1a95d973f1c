package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** gRPC server reflection, in its versions v1 and v1alpha. */
final class ReflectionTest {
    private static ServerReflectionRequest.Builder request() {
        return ServerReflectionRequest.newBuilder();
    }

    private static List<ServerReflectionResponse> responses(
            TestMember member, String version, List<ServerReflectionRequest> requests)
            throws Exception {
        MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> method =
                ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                        .setFullMethodName(
                                "grpc.reflection."
                                        + version
                                        + ".ServerReflection/ServerReflectionInfo")
                        .build();
        List<ServerReflectionResponse> responses = new ArrayList<>();
        CompletableFuture<List<ServerReflectionResponse>> all = new CompletableFuture<>();
        StreamObserver<ServerReflectionRequest> stream =
                ClientCalls.asyncBidiStreamingCall(
                        member.channel().newCall(method, CallOptions.DEFAULT),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(ServerReflectionResponse response) {
                                responses.add(response);
                            }

                            @Override
                            public void onError(Throwable refused) {
                                all.completeExceptionally(refused);
                            }

                            @Override
                            public void onCompleted() {
                                all.complete(responses);
                            }
                        });
        requests.forEach(stream::onNext);
        stream.onCompleted();
        return all.get(30, TimeUnit.SECONDS);
    }

    /** Otherwise the responses would fill the memory. */
    @Test
    void stopsReadingFromClientThatReadsNoResponses(@TempDir Path directory) throws Exception {
        int requests = 20_000;
        String receivedSeries =
                "grpc_server_msg_received_total{grpc_method=\"ServerReflectionInfo\","
                        + "grpc_service=\"grpc.reflection.v1.ServerReflection\","
                        + "grpc_type=\"bidi_stream\"}";
        try (TestMember member = TestMember.start(directory)) {
            ClientCall<ServerReflectionRequest, ServerReflectionResponse> call =
                    member.channel()
                            .newCall(
                                    ServerReflectionGrpc.getServerReflectionInfoMethod(),
                                    CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            for (int i = 0; i < requests; i++) {
                call.sendMessage(request().setFileContainingSymbol("etcdserverpb.KV").build());
            }
            double before;
            double now = -1;
            do {
                before = now;
                LockSupport.parkNanos(300_000_000);
                now = MetricsScrape.of(member).value(receivedSeries);
            } while (now != before);
            assertThat(now).isBetween(1.0, requests / 10.0);
            call.cancel("enough", null);
        }
    }

    @Test
    void listsServicesAndReturnsTheirFiles(@TempDir Path directory) throws Exception {
        List<ServerReflectionRequest> requests =
                List.of(
                        request().setListServices("").build(),
                        request().setFileContainingSymbol("etcdserverpb.KV").build(),
                        request()
                                .setFileContainingSymbol("etcdserverpb.RangeRequest.SortOrder")
                                .build(),
                        request().setFileByFilename("mvccpb/kv.proto").build(),
                        request().setFileContainingSymbol("nothing").build(),
                        request().setAllExtensionNumbersOfType("mvccpb.KeyValue").build());
        try (TestMember member = TestMember.start(directory)) {
            for (String version : List.of("v1", "v1alpha")) {
                List<ServerReflectionResponse> responses = responses(member, version, requests);
                assertThat(responses).hasSameSizeAs(requests);
                assertThat(responses.get(0).getListServicesResponse().getServiceList())
                        .extracting(ServiceResponse::getName)
                        .contains(
                                "etcdserverpb.KV",
                                "etcdserverpb.Watch",
                                "v3lockpb.Lock",
                                "grpc.reflection.v1.ServerReflection",
                                "grpc.reflection.v1alpha.ServerReflection");
                String kv = RangeRequest.getDescriptor().getFile().getName();
                assertThat(files(responses.get(1)))
                        .startsWith(kv)
                        .contains("mvccpb/kv.proto", "etcdserverpb/header.proto");
                assertThat(files(responses.get(2))).startsWith(kv);
                assertThat(files(responses.get(3))).containsExactly("mvccpb/kv.proto");
                assertThat(responses.get(4).getErrorResponse().getErrorCode()).isEqualTo(5);
                assertThat(responses.get(5).getAllExtensionNumbersResponse().getBaseTypeName())
                        .isEqualTo("mvccpb.KeyValue");
            }
        }
    }

    private static List<String> files(ServerReflectionResponse response) throws Exception {
        List<String> names = new ArrayList<>();
        for (ByteString file : response.getFileDescriptorResponse().getFileDescriptorProtoList()) {
            names.add(FileDescriptorProto.parseFrom(file).getName());
        }
        return names;
    }
}
