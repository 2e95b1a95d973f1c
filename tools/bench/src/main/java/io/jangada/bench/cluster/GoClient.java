package io.jangada.bench.cluster;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.bench.report.LoadMeasurement;
import io.jangada.testing.cluster.LoggedProcess;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * One cluster's process of the load generator in {@code bench/src/main/go/load}, whose {@code
 * main.go} lists the actions and their fields. It starts with the first request.
 */
public final class GoClient {
    /** The result of an action, and the members' CPU time during its measurement. */
    public record Reply(JsonElement result, long cpuMicros) {
        public LoadMeasurement load() {
            return toLoad(result.getAsJsonObject());
        }

        /** Returns one kind of operation of a mixed load, with the CPU time of all. */
        public LoadMeasurement load(String kind) {
            return toLoad(result.getAsJsonObject().getAsJsonObject(kind));
        }

        private LoadMeasurement toLoad(JsonObject summary) {
            return new LoadMeasurement(
                    summary.get("operations").getAsLong(),
                    summary.get("seconds").getAsDouble(),
                    cpuMicros,
                    summary.get("p50Micros").getAsLong(),
                    summary.get("p99Micros").getAsLong());
        }
    }

    private final BenchCluster cluster;
    private final Path directory;
    private @Nullable Process process;
    private String user = "";

    GoClient(BenchCluster cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    /** Later requests log in as this user, whose password is the name. */
    void logInAs(String name) {
        user = name;
    }

    /** Runs an action on the members that are running; throws if any of its calls fails. */
    public Reply ask(String action, Map<String, Object> fields)
            throws IOException, InterruptedException {
        Map<String, Object> request = new HashMap<>(fields);
        request.put("action", action);
        request.put("endpoints", endpointsFromLeader());
        request.put("user", user);
        request.put("program", cluster.product.commandLine());
        if (cluster.certificates != null) {
            request.put("certificates", cluster.certificates.directory().toString());
        }
        return exchange(request);
    }

    /** Runs an action that continues the last one, without a call to find the leader. */
    public Reply proceed(String action, double seconds) throws IOException, InterruptedException {
        return exchange(Map.of("action", action, "seconds", seconds));
    }

    private List<String> endpointsFromLeader() {
        int leader = cluster.leader();
        return IntStream.range(0, cluster.size())
                .map(i -> (leader + i) % cluster.size())
                .filter(member -> !cluster.isStopped(member))
                .mapToObj(cluster::clientUrl)
                .toList();
    }

    private Reply exchange(Map<String, Object> request) throws IOException, InterruptedException {
        Process running = running();
        Writer requests = running.outputWriter(StandardCharsets.UTF_8);
        requests.write(new Gson().toJson(request) + "\n");
        requests.flush();
        BufferedReader replies = running.inputReader(StandardCharsets.UTF_8);
        String line = replies.readLine();
        long cpuMicros = 0;
        if ("start".equals(line)) {
            long before = cluster.usage.cpuMicros();
            line = replies.readLine();
            cpuMicros = cluster.usage.cpuMicros() - before;
        }
        if (line == null) {
            throw new IOException("the load generator has ended; see " + log());
        }
        JsonObject reply = JsonParser.parseString(line).getAsJsonObject();
        if (reply.has("error")) {
            throw new IOException(cluster.product.label + ": " + reply.get("error").getAsString());
        }
        return new Reply(reply.get("result"), cpuMicros);
    }

    private Process running() throws IOException, InterruptedException {
        if (process == null) {
            ProcessBuilder builder =
                    new ProcessBuilder(GoPrograms.build("load").toString())
                            .directory(directory.toFile())
                            .redirectError(log().toFile());
            process = LoggedProcess.useCurrentBuild(builder).start();
        }
        return process;
    }

    private Path log() {
        return directory.resolve(cluster.product.label + "-load.log");
    }

    void close() {
        if (process != null) {
            process.destroy();
        }
    }
}
