package io.jangada.server.console;

import io.jangada.frontend.gateway.GatewayRouteTable;

import java.util.Map;
import java.util.TreeMap;

/** Shows the console's calls to the tests of other packages. */
public final class ConsoleRouteTable {
    private ConsoleRouteTable() {}

    /** Returns the full names of the equivalent gRPC methods, by path. */
    public static Map<String, String> methods() {
        Map<String, String> gateway = GatewayRouteTable.methods();
        Map<String, String> methods = new TreeMap<>();
        for (String call : ConsoleApi.GATEWAY_CALLS) {
            methods.put(ConsoleRoutes.API_PATH + call, gateway.get("/v3/" + call));
        }
        methods.put(ConsoleRoutes.API_PATH + "state", ConsoleApi.STATE.getFullMethodName());
        ConsoleApi.GRPC_CALLS.forEach((call, method) ->
                methods.put(ConsoleRoutes.API_PATH + call, method.getFullMethodName()));
        return methods;
    }
}
