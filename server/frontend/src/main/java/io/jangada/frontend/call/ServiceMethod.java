package io.jangada.frontend.call;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** A method of the API: its descriptor, the checks of its calls, and its service. */
public record ServiceMethod(
        MethodDescriptor<?, ?> descriptor,
        boolean hasSingleRequest,
        boolean hasSingleResponse,
        Checks checks,
        Handler handler,
        @Nullable WireHandler wireHandler) {
    /** Receives each call at its headers, on its event loop. */
    public interface Checks {
        /** Throws the call's status, or {@linkplain ServiceCall#serve serves} it, now or later. */
        void check(ServiceCall call);
    }

    /** Starts a service, which returns the observer of its requests if it takes a stream. */
    public interface Handler {
        @Nullable StreamObserver<Object> start(
                @Nullable Object request, StreamObserver<Object> out);
    }

    /** Serves the commonest requests of a method from their bytes, without a protobuf object. */
    public interface WireHandler {
        /**
         * Runs on the event loop, for a call that has passed its checks. No call is current, and no
         * observer has seen the request.
         *
         * @param message a short request, which is valid only until this returns
         * @return false if the request has to be parsed
         */
        boolean tryServe(ServiceCall call, ByteBuf message);
    }

    private ServiceMethod(
            MethodDescriptor<?, ?> descriptor,
            Checks checks,
            Handler handler,
            @Nullable WireHandler wireHandler) {
        this(
                descriptor,
                descriptor.getType().clientSendsOneMessage(),
                descriptor.getType().serverSendsOneMessage(),
                checks,
                handler,
                wireHandler);
    }

    /** Returns a method that takes one request. Its service may throw the call's status. */
    @SuppressWarnings(
            "unchecked") // The descriptor's marshaller and the service agree on the types.
    public static <Q, A> ServiceMethod of(
            MethodDescriptor<Q, A> descriptor, BiConsumer<Q, StreamObserver<A>> service) {
        return new ServiceMethod(
                descriptor,
                ServiceCall::serve,
                (request, out) -> {
                    service.accept((Q) Objects.requireNonNull(request), (StreamObserver<A>) out);
                    return null;
                },
                null);
    }

    /** Returns a method that takes a stream of requests. */
    @SuppressWarnings("unchecked")
    public static <Q, A> ServiceMethod ofStream(
            MethodDescriptor<Q, A> descriptor,
            Function<StreamObserver<A>, StreamObserver<Q>> service) {
        return new ServiceMethod(
                descriptor,
                ServiceCall::serve,
                (_, out) -> (StreamObserver<Object>) service.apply((StreamObserver<A>) out),
                null);
    }

    /** Returns this method behind {@code newChecks}. */
    public ServiceMethod withChecks(Checks newChecks) {
        return new ServiceMethod(descriptor, newChecks, handler, wireHandler);
    }

    /** Returns this method, which takes one request, with a handler that sees a short one first. */
    public ServiceMethod withWireHandler(WireHandler first) {
        return new ServiceMethod(descriptor, checks, handler, first);
    }

    /** Returns a name such as {@code etcdserverpb.KV/Put}. */
    public String name() {
        return descriptor.getFullMethodName();
    }

    /** Returns an empty request. */
    public Message requestPrototype() {
        var marshaller = (PrototypeMarshaller<?>) descriptor.getRequestMarshaller();
        return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    }
}
