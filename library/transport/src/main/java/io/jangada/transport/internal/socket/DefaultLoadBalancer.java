package io.jangada.transport.internal.socket;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;

/**
 * Every gRPC channel needs the policy {@code pick_first}. Two of gRPC's jars have a service file of
 * the same name, so a shaded jar that does not merge them may lose the one that lists it.
 */
final class DefaultLoadBalancer {
    private static final String PROVIDER = "io.grpc.internal.PickFirstLoadBalancerProvider";

    private DefaultLoadBalancer() {}

    /** Uses reflection because the class is not in gRPC's API. */
    static void registerIfMissing() {
        LoadBalancerRegistry registry = LoadBalancerRegistry.getDefaultRegistry();
        if (registry.getProvider("pick_first") == null) {
            try {
                registry.register(
                        Class.forName(PROVIDER)
                                .asSubclass(LoadBalancerProvider.class)
                                .getConstructor()
                                .newInstance());
            } catch (ReflectiveOperationException missing) {
                throw new IllegalStateException(
                        "gRPC lacks the policy pick_first; merge the files in META-INF/services"
                                + " when you shade the jar",
                        missing);
            }
        }
    }
}
