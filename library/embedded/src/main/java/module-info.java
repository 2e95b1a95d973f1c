/** A Raft member for applications: storage, network and TLS behind one builder. */
module io.jangada.embedded {
    requires transitive io.jangada.node;
    requires io.jangada.tls;
    requires transitive io.jangada.transport;
    requires static org.jspecify;

    exports io.jangada.embedded;
}
