package io.jangada.frontend.gateway;

import java.util.Map;
import java.util.TreeMap;

/** Shows the gateway's routes to the tests of other packages. */
public final class GatewayRouteTable {
    private GatewayRouteTable() {}

    /** Returns the full names of the gRPC methods, by path. */
    public static Map<String, String> methods() {
        return new TreeMap<>(GatewayPaths.all());
    }
}
