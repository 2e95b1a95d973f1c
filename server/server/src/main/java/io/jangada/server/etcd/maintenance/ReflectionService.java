package io.jangada.server.etcd.maintenance;

import com.google.common.base.Suppliers;
import com.google.common.graph.Traverser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;

import io.grpc.Status;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.ExtensionNumberResponse;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ListServiceResponse;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * gRPC's server reflection, which describes the services and messages to tools. It is also served
 * under the older name v1alpha, whose wire format is identical.
 */
public final class ReflectionService {
    private static final List<String> NAMES =
            List.of(
                    "grpc.reflection.v1.ServerReflection",
                    "grpc.reflection.v1alpha.ServerReflection");

    /** A response waits in direct memory, of which there is far less than of the heap. */
    private static final int RESPONSE_COPIES = 4;

    private final TreeMap<String, FileDescriptor> files = new TreeMap<>();

    /** The file of each service, method, message and enum, by full name. */
    private final TreeMap<String, FileDescriptor> symbols = new TreeMap<>();

    private final ListServiceResponse services;

    private ReflectionService(List<ServiceMethod> known) {
        Set<String> names = new LinkedHashSet<>();
        for (ServiceMethod method : known) {
            names.add(Objects.requireNonNull(method.descriptor().getServiceName()));
            if (method.descriptor().getSchemaDescriptor()
                    instanceof ProtoFileDescriptorSupplier schema) {
                add(schema.getFileDescriptor());
            }
        }
        names.addAll(NAMES);
        ListServiceResponse.Builder all = ListServiceResponse.newBuilder();

        names.forEach(name -> all.addService(ServiceResponse.newBuilder().setName(name)));
        add(ServerReflectionRequest.getDescriptor().getFile());
        services = all.build();
    }

    /** Returns the reflection services, which describe {@code known} and themselves. */
    public static List<ServiceMethod> of(List<ServiceMethod> known) {
        // Building protobuf's descriptors is left to the first call, to keep the start short.
        List<ServiceMethod> described = List.copyOf(known);
        Supplier<ReflectionService> reflection =
                Suppliers.memoize(() -> new ReflectionService(described));
        return NAMES.stream().map(name -> named(name, reflection)).toList();
    }

    private static ServiceMethod named(String name, Supplier<ReflectionService> reflection) {
        var method =
                ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                        .setFullMethodName(name + "/ServerReflectionInfo")
                        .build();
        return ServiceMethod.ofStream(
                method,
                out -> {
                    OpenCalls.admit(CallMemory.INCLUDED_BYTES);
                    return reflection.get().new ReflectionStream(out);
                });
    }

    private void add(FileDescriptor file) {
        if (files.putIfAbsent(file.getFullName(), file) != null) {
            return;
        }
        file.getDependencies().forEach(this::add);
        file.getMessageTypes().forEach(this::add);
        file.getEnumTypes().forEach(this::addSymbol);
        for (ServiceDescriptor service : file.getServices()) {
            addSymbol(service);
            service.getMethods().forEach(this::addSymbol);
        }
    }

    private void add(Descriptor message) {
        addSymbol(message);
        message.getNestedTypes().forEach(this::add);
        message.getEnumTypes().forEach(this::addSymbol);
    }

    private void addSymbol(GenericDescriptor symbol) {
        symbols.put(symbol.getFullName(), symbol.getFile());
    }

    /** One reflection stream. Responds to each request in order. */
    private final class ReflectionStream implements StreamObserver<ServerReflectionRequest> {
        private final StreamObserver<ServerReflectionResponse> out;

        /** The last response, which repeats its request. No request is read until it is sent. */
        private final Reservation unsent =
                CallContext.current().memory().newReservation(MemoryKind.STREAMS);

        private ReflectionStream(StreamObserver<ServerReflectionResponse> out) {
            this.out = out;
            ((ResponseStream<?>) out).setOnReadyHandler(unsent::clear);
        }

        @Override
        public void onNext(ServerReflectionRequest request) {
            ServerReflectionResponse response = respond(request);
            int bytes = response.getSerializedSize();
            if (bytes <= CallMemory.INCLUDED_BYTES
                    || unsent.tryResize((long) RESPONSE_COPIES * bytes)) {
                out.onNext(response);
            } else {
                ServerReflectionResponse.Builder refusal = ServerReflectionResponse.newBuilder();
                setError(
                        Status.Code.RESOURCE_EXHAUSTED,
                        EtcdError.TOO_MANY_REQUESTS.text(),
                        refusal);
                out.onNext(refusal.build());
            }
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {
            out.onCompleted();
        }
    }

    private ServerReflectionResponse respond(ServerReflectionRequest request) {
        ServerReflectionResponse.Builder response =
                ServerReflectionResponse.newBuilder()
                        .setValidHost(request.getHost())
                        .setOriginalRequest(request);
        switch (request.getMessageRequestCase()) {
            case LIST_SERVICES -> response.setListServicesResponse(services);
            case FILE_BY_FILENAME -> setFile(files.get(request.getFileByFilename()), response);
            case FILE_CONTAINING_SYMBOL ->
                    setFile(symbols.get(request.getFileContainingSymbol()), response);
            case ALL_EXTENSION_NUMBERS_OF_TYPE -> {
                String type = request.getAllExtensionNumbersOfType();
                if (symbols.containsKey(type)) {
                    response.setAllExtensionNumbersResponse(
                            ExtensionNumberResponse.newBuilder().setBaseTypeName(type));
                } else {
                    setFile(null, response);
                }
            }
            case FILE_CONTAINING_EXTENSION -> setFile(null, response); // No extensions exist.
            case MESSAGEREQUEST_NOT_SET ->
                    setError(
                            Status.Code.INVALID_ARGUMENT,
                            "the message contains no request",
                            response);
        }
        return response.build();
    }

    /** Responds with a file and all its dependencies, which saves the client further requests. */
    private static void setFile(
            @Nullable FileDescriptor file, ServerReflectionResponse.Builder response) {
        if (file == null) {
            setError(Status.Code.NOT_FOUND, "not found", response);
            return;
        }
        Iterable<FileDescriptor> all =
                Traverser.forGraph(FileDescriptor::getDependencies).depthFirstPreOrder(file);
        FileDescriptorResponse.Builder files = FileDescriptorResponse.newBuilder();
        all.forEach(each -> files.addFileDescriptorProto(each.toProto().toByteString()));
        response.setFileDescriptorResponse(files);
    }

    private static void setError(
            Status.Code code, String message, ServerReflectionResponse.Builder response) {
        response.setErrorResponse(
                ErrorResponse.newBuilder().setErrorCode(code.value()).setErrorMessage(message));
    }
}
