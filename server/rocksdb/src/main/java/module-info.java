/**
 * RocksDB as the storage engine of the key-value store. It is a part of the server, and has no API.
 */
@SuppressWarnings("requires-automatic")
module io.jangada.rocksdb {
    requires transitive io.jangada.kv;
    requires io.jangada.node;
    requires rocksdbjni;
    requires static org.jspecify;
}
