/** RocksDB as the storage engine of the key-value store. */
@SuppressWarnings("requires-automatic")
module io.jangada.rocksdb {
    requires transitive io.jangada.kv;
    requires io.jangada.node;
    requires rocksdbjni;
    requires static org.jspecify;

    exports io.jangada.rocksdb;
}
