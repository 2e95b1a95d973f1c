/** A deterministic multi-version key-value store with etcd's semantics, and its access control. */
@SuppressWarnings("module") // the database is compiled later
module io.jangada.kv {
    requires static org.jspecify;

    exports io.jangada.kv;
    exports io.jangada.kv.auth;
    exports io.jangada.kv.engine;
    exports io.jangada.kv.internal.lease to
            io.jangada.database;
    exports io.jangada.kv.internal.record to
            io.jangada.database;
    exports io.jangada.kv.internal.salvage to
            io.jangada.database;
}
