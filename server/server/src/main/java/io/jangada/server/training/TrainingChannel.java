package io.jangada.server.training;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import java.util.Iterator;

/** A channel to one member in the {@link Training} run. Requests are in protobuf's text format. */
record TrainingChannel(Channel channel) {
    TrainingChannel withHeader(Metadata.Key<String> name, String value) {
        Metadata headers = new Metadata();
        headers.put(name, value);
        return new TrainingChannel(
                ClientInterceptors.intercept(
                        channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    TrainingChannel withHeader(String name, String value) {
        return withHeader(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    }

    <Q extends Message, A> A call(MethodDescriptor<Q, A> method, String request) {
        return ClientCalls.blockingUnaryCall(
                channel, method, CallOptions.DEFAULT, parse(method, request));
    }

    <Q extends Message, A> Iterator<A> stream(MethodDescriptor<Q, A> method, String request) {
        return ClientCalls.blockingServerStreamingCall(
                channel, method, CallOptions.DEFAULT, parse(method, request));
    }

    /** Opens a stream whose responses are read and dropped, and sends the first request. */
    <Q extends Message, A> ClientCall<Q, A> open(MethodDescriptor<Q, A> method, String request) {
        ClientCall<Q, A> stream = channel.newCall(method, CallOptions.DEFAULT.withWaitForReady());
        stream.start(new ClientCall.Listener<>() {}, new Metadata());
        stream.request(Integer.MAX_VALUE);
        stream.sendMessage(parse(method, request));
        return stream;
    }

    static <Q extends Message> Q parse(MethodDescriptor<Q, ?> method, String request) {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        try {
            return TextFormat.parse(request, marshaller.getMessageClass());
        } catch (TextFormat.ParseException malformed) {
            throw new IllegalArgumentException(request, malformed);
        }
    }
}
