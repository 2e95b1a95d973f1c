package io.jangada.e2e.support;

import io.jangada.testing.Await;

/** Makes sure that a fault meets a storage engine that flushes, and a log that is compacted. */
@SuppressWarnings("MutablePublicArray") // The flags are passed as varargs.
public final class EngineActivity {
    /** Flags for a flush, a checkpoint and a log compaction every few writes. */
    public static String[] flags() {
        return new String[] {"--snapshot-count=25", "--snapshot-catchup-entries=10"};
    }

    /** The same for a test that makes thousands of writes. */
    public static String[] rareFlags() {
        return new String[] {"--snapshot-count=200", "--snapshot-catchup-entries=100"};
    }

    private EngineActivity() {}

    /** Waits until each member has flushed its engine and compacted its log again, under load. */
    public static void await(EndToEndCluster cluster, int... members) {
        for (int member : members) {
            cluster.awaitServing(member);
            String endpoint = cluster.endpoint(member);
            long durable = MetricsScraper.read(endpoint, "jangada_store_durable_index");
            long first = MetricsScraper.read(endpoint, "jangada_log_first_index");
            Await.sparingly(
                    EndToEndCluster.name(member) + " flushes its engine and compacts its log",
                    () ->
                            MetricsScraper.read(endpoint, "jangada_store_durable_index") > durable
                                    && MetricsScraper.read(endpoint, "jangada_log_first_index")
                                            > first);
        }
    }
}
