/** A Java client for any cluster that speaks the etcd v3 API. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.jangada.client {
    requires transitive com.google.protobuf;
    requires io.grpc.netty.shaded;
    requires io.grpc.protobuf;
    requires io.jangada.api;
    requires io.jangada.tls;
    requires static org.jspecify;

    // gRPC's jars are automatic modules, which cannot declare that they need these.
    requires java.logging;
    requires java.naming;
    requires jdk.unsupported;

    exports io.jangada.client;
}
