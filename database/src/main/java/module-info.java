/** The key-value store as a replicated state machine. */
module io.jangada.database {
    requires transitive io.jangada.kv;
    requires transitive io.jangada.node;
    requires static org.jspecify;

    exports io.jangada.database;
    exports io.jangada.database.consistency;
}
