package io.jangada.bench.load;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.GoClient;
import io.jangada.bench.report.LoadMeasurement;

import java.io.IOException;
import java.util.Map;

/** Loads a cluster as Kubernetes API servers do. {@code kubernetes.go} describes and checks it. */
public record KubernetesLoad(BenchCluster cluster) {
    /** The three kinds of operation in one run. Each has the CPU time of the whole run. */
    public record KubernetesMeasurement(
            LoadMeasurement updates, LoadMeasurement lists, LoadMeasurement events) {}

    /**
     * Writes all objects, as the first run and one after a failure need. Throws if an acknowledged
     * update is lost.
     */
    public void writeObjects() throws IOException, InterruptedException {
        var _ = cluster.goClient.ask("objects", Map.of());
    }

    public KubernetesMeasurement run(double seconds) throws IOException, InterruptedException {
        GoClient.Reply reply = cluster.goClient.ask("kubernetes", Map.of("seconds", seconds));
        return new KubernetesMeasurement(
                reply.load("updates"), reply.load("lists"), reply.load("events"));
    }
}
