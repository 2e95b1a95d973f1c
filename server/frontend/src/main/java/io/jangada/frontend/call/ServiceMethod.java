package io.jangada.frontend.call;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** A method of the API: its descriptor, the checks of its calls, and its service. Immutable. */
public final class ServiceMethod {
    /** Starts a service, which returns the observer of its requests if it takes a stream. */
    interface Handler {
        @Nullable StreamObserver<Object> start(
                @Nullable Object request, StreamObserver<Object> out);
    }

    private final MethodDescriptor<?, ?> descriptor;
    private final Message requestPrototype;
    private final boolean singleRequest;
    private final boolean singleResponse;
    final Consumer<ServiceCall> checks;
    final Handler handler;

    private ServiceMethod(
            MethodDescriptor<?, ?> descriptor, Consumer<ServiceCall> checks, Handler handler) {
        var marshaller =
                (MethodDescriptor.PrototypeMarshaller<?>) descriptor.getRequestMarshaller();
        this.descriptor = descriptor;
        this.requestPrototype = (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
        this.singleRequest = descriptor.getType().clientSendsOneMessage();
        this.singleResponse = descriptor.getType().serverSendsOneMessage();
        this.checks = checks;
        this.handler = handler;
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
                });
    }

    /** Returns a method that takes a stream of requests. */
    @SuppressWarnings("unchecked")
    public static <Q, A> ServiceMethod ofStream(
            MethodDescriptor<Q, A> descriptor,
            Function<StreamObserver<A>, StreamObserver<Q>> service) {
        return new ServiceMethod(
                descriptor,
                ServiceCall::serve,
                (_, out) -> (StreamObserver<Object>) service.apply((StreamObserver<A>) out));
    }

    /**
     * Returns this method behind {@code newChecks}, which receive each call at its headers, on its
     * event loop. They throw its status, or {@linkplain ServiceCall#serve serve} it, now or later.
     */
    public ServiceMethod withChecks(Consumer<ServiceCall> newChecks) {
        return new ServiceMethod(descriptor, newChecks, handler);
    }

    public MethodDescriptor<?, ?> descriptor() {
        return descriptor;
    }

    /** Returns a name such as {@code etcdserverpb.KV/Put}. */
    public String name() {
        return descriptor.getFullMethodName();
    }

    /** Returns an empty request. */
    public Message requestPrototype() {
        return requestPrototype;
    }

    public boolean hasSingleRequest() {
        return singleRequest;
    }

    public boolean hasSingleResponse() {
        return singleResponse;
    }
}
