package io.jangada.server.etcd.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.TxnResponse;
import io.jangada.kv.Rules;
import io.jangada.server.etcd.state.EtcdError;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses gRPC transactions as deep as the store accepts them. Protobuf stops at 100 nested messages
 * by default, and each nested transaction takes two.
 */
public final class NestedTxnParser {
    /** Each level is a RequestOp and the request in it. */
    private static final int RECURSION_LIMIT = 2 * Rules.DEPTH_MAX;

    /** Protobuf has no exception type for its recursion limit. */
    private static final String TOO_DEEP = "too many levels of nesting";

    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
            KVGrpc.getTxnMethod().toBuilder(
                            new DeepMarshaller(), KVGrpc.getTxnMethod().getResponseMarshaller())
                    .build();

    private NestedTxnParser() {}

    /** Returns the KV service with the deeper parser, and any other service unchanged. */
    @SuppressWarnings("unchecked") // The method's name determines its message types.
    public static ServerServiceDefinition install(ServerServiceDefinition service) {
        ServerMethodDefinition<?, ?> txn = service.getMethod(TXN.getFullMethodName());
        if (txn == null) {
            return service;
        }
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>(service.getMethods());
        methods.set(
                methods.indexOf(txn),
                ServerMethodDefinition.create(
                        TXN,
                        (ServerCallHandler<TxnRequest, TxnResponse>) txn.getServerCallHandler()));
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
                        .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder deep = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(deep::addMethod);
        return deep.build();
    }

    /**
     * Not a {@code PrototypeMarshaller}: the transport would bypass one and use the default limit.
     */
    private static final class DeepMarshaller implements MethodDescriptor.Marshaller<TxnRequest> {
        @Override
        public InputStream stream(TxnRequest request) {
            return KVGrpc.getTxnMethod().streamRequest(request);
        }

        @Override
        public TxnRequest parse(InputStream stream) {
            try {
                CodedInputStream input = CodedInputStream.newInstance(stream.readAllBytes());
                input.setRecursionLimit(RECURSION_LIMIT);
                TxnRequest request = TxnRequest.parseFrom(input);
                input.checkLastTagWas(0);
                return request;
            } catch (IOException malformed) {
                if (malformed instanceof InvalidProtocolBufferException
                        && String.valueOf(malformed.getMessage()).contains(TOO_DEEP)) {
                    throw EtcdError.TOO_MANY_OPERATIONS.exception();
                }
                throw Status.INTERNAL
                        .withDescription("Invalid protobuf byte sequence")
                        .withCause(malformed)
                        .asRuntimeException();
            }
        }
    }
}
