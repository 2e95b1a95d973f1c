/** Micrometer metrics of an embedded Raft member. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module io.jangada.micrometer {
    requires transitive io.jangada.embedded;
    requires transitive micrometer.core;
    requires static org.jspecify;

    exports io.jangada.micrometer;
}
