/** The messages and gRPC stubs of the etcd v3 API. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.jangada.api {
    requires transitive com.google.common;
    requires transitive com.google.protobuf;
    requires transitive io.grpc;
    requires transitive io.grpc.stub;
    requires io.grpc.protobuf;
    requires static org.jspecify;

    exports io.jangada.api.authpb;
    exports io.jangada.api.etcdserverpb;
    exports io.jangada.api.health;
    exports io.jangada.api.internal to
            io.jangada.client;
    exports io.jangada.api.jangadapb;
    exports io.jangada.api.mvccpb;
    exports io.jangada.api.v3electionpb;
    exports io.jangada.api.v3lockpb;
}
