/** A deterministic multi-version key-value store with etcd's semantics, and its access control. */
module io.jangada.kv {
    requires static org.jspecify;

    exports io.jangada.kv;
    exports io.jangada.kv.auth;
    exports io.jangada.kv.engine;
}
