package io.jangada.server.etcd;

import com.google.common.base.Throwables;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.ServiceMethod;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/**
 * Binds the methods of the API to their services. A service implements the {@code AsyncService}
 * that gRPC has generated for it, or a part of that.
 */
public final class ServiceMethods {
    private ServiceMethods() {}

    /** Returns the methods that the class of {@code service} overrides. */
    public static List<ServiceMethod> of(Object service) {
        List<ServiceMethod> bound = new ArrayList<>();
        try {
            Class<?> api = service.getClass().getInterfaces()[0];
            var descriptor =
                    (ServiceDescriptor)
                            api.getEnclosingClass().getMethod("getServiceDescriptor").invoke(null);
            for (MethodDescriptor<?, ?> method : descriptor.getMethods()) {
                for (Method declared : service.getClass().getDeclaredMethods()) {
                    if (Modifier.isPublic(declared.getModifiers())
                            && declared.getName().equalsIgnoreCase(method.getBareMethodName())) {
                        bound.add(bind(method, service, declared));
                    }
                }
            }
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError(service.getClass() + " is no gRPC service", missing);
        }
        return bound;
    }

    @SuppressWarnings("unchecked") // gRPC generates the descriptor and the interface together.
    private static <Q, A> ServiceMethod bind(
            MethodDescriptor<Q, A> method, Object service, Method target) {
        return method.getType().clientSendsOneMessage()
                ? ServiceMethod.of(method, (request, out) -> invoke(target, service, request, out))
                : ServiceMethod.ofStream(
                        method, out -> (StreamObserver<Q>) invoke(target, service, out));
    }

    private static Object invoke(Method target, Object service, Object... arguments) {
        try {
            return target.invoke(service, arguments);
        } catch (ReflectiveOperationException failed) {
            if (failed.getCause() != null) {
                Throwables.throwIfUnchecked(failed.getCause());
            }
            throw new LinkageError("cannot call " + target, failed);
        }
    }
}
