package io.jangada.e2e.deploy;

import com.google.gson.Gson;
import com.google.gson.JsonObject;

import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** One of the shipped Prometheus alert rules. */
record AlertRule(String alert, String expr, Map<String, String> annotations) {
    static List<AlertRule> all() throws IOException {
        Object yaml =
                new Yaml().load(Files.readString(DeployFiles.PROMETHEUS.resolve("alerts.yaml")));
        Gson gson = new Gson();
        JsonObject file = gson.toJsonTree(yaml).getAsJsonObject();
        return file.getAsJsonArray("groups").asList().stream()
                .flatMap(group -> group.getAsJsonObject().getAsJsonArray("rules").asList().stream())
                .map(rule -> gson.fromJson(rule, AlertRule.class))
                .toList();
    }
}
