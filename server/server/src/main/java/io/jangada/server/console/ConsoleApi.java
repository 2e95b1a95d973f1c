package io.jangada.server.console;

import com.google.protobuf.Struct;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.jangadapb.ActivityGrpc;
import io.jangada.api.jangadapb.AdminGrpc;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.gateway.JsonGateway;
import io.jangada.server.etcd.Services;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The calls that the console's page may make. All of them pass the checks of the API, so the same
 * logins, permissions and rate limits apply.
 */
public final class ConsoleApi {
    private static final String LOGIN = "auth/authenticate";

    /** The calls that are the JSON gateway's own, by their paths below {@code /v3/}. */
    static final List<String> GATEWAY_CALLS =
            List.of(
                    LOGIN,
                    "keys/list",
                    "keys/usage",
                    "kv/range",
                    "kv/txn",
                    "kv/compaction",
                    "watch",
                    "lease/leases",
                    "lease/timetolive",
                    "cluster/member/promote",
                    "cluster/member/remove",
                    "maintenance/alarm",
                    "maintenance/snapshot",
                    "maintenance/transfer-leadership");

    /** The calls of the API that the gateway has no path for. */
    static final Map<String, MethodDescriptor<?, ?>> GRPC_CALLS =
            Map.of(
                    "cluster/member/readmit",
                    AdminGrpc.getMemberReadmitMethod(),
                    "top",
                    ActivityGrpc.getTopMethod());

    /**
     * The console's own call has the name of the status, so that it is checked and counted alike.
     */
    static final MethodDescriptor<Struct, Struct> STATE =
            MaintenanceGrpc.getStatusMethod().toBuilder(
                            ProtoUtils.marshaller(Struct.getDefaultInstance()),
                            ProtoUtils.marshaller(Struct.getDefaultInstance()))
                    .build();

    private ConsoleApi() {}

    /**
     * Returns the console's routes.
     *
     * @param gatewayEnabled whether the member serves its API as JSON. If not, the console only
     *     shows the cluster view, because the operator has chosen to keep the data off plain HTTP
     * @param certificateLogin whether a client certificate identifies the user, as a token does
     */
    public static ConsoleRoutes routes(
            ClusterStateReader.Sources sources,
            Services services,
            JsonGateway gateway,
            boolean gatewayEnabled,
            boolean certificateLogin) {
        Map<String, ServiceMethod> methods = new HashMap<>();
        ClusterStateReader state = new ClusterStateReader(sources, services, gatewayEnabled);
        methods.put(
                ConsoleRoutes.API_PATH + "state",
                services.guard(ServiceMethod.of(STATE, state::read)));
        for (String call : gatewayEnabled ? GATEWAY_CALLS : List.of(LOGIN)) {
            methods.put(
                    ConsoleRoutes.API_PATH + call,
                    Objects.requireNonNull(gateway.methodAt("/v3/" + call), call));
        }
        if (gatewayEnabled) {
            GRPC_CALLS.forEach((call, method) ->
                    methods.put(ConsoleRoutes.API_PATH + call, find(services, method)));
        }
        return new ConsoleRoutes(
                gateway.forPaths(methods, certificateLogin),
                sources.sessions(),
                services.executor().replica().self());
    }

    private static ServiceMethod find(Services services, MethodDescriptor<?, ?> method) {
        return services.methods().stream()
                .filter(each -> each.name().equals(method.getFullMethodName()))
                .findAny()
                .orElseThrow();
    }
}
