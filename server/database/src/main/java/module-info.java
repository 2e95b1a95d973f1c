/**
 * The key-value store as a replicated state machine. It is a part of the server, and has no API.
 */
module io.jangada.database {
    requires transitive io.jangada.kv;
    requires transitive io.jangada.node;
    requires static org.jspecify;
}
