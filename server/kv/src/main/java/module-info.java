/**
 * A deterministic multi-version key-value store with etcd's semantics, and its access control. It
 * is a part of the server, and has no API.
 */
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.jangada.kv {
    requires static org.jspecify;

    exports io.jangada.kv to
            io.jangada.database;
    exports io.jangada.kv.auth to
            io.jangada.database;
    exports io.jangada.kv.engine to
            io.jangada.database,
            io.jangada.rocksdb;
    exports io.jangada.kv.internal.disk to
            io.jangada.database;
    exports io.jangada.kv.internal.lease to
            io.jangada.database;
    exports io.jangada.kv.internal.salvage to
            io.jangada.database;
    exports io.jangada.kv.store to
            io.jangada.database;
}
