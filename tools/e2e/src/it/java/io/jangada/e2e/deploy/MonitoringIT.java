package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the dashboard's and the alerts' queries on a real Prometheus that scrapes the demo. */
@Tag("long")
final class MonitoringIT {
    private static final Pattern SELECTOR = Pattern.compile("\\w+\\{[^}]*}");
    private static final Pattern LEGEND_LABEL = Pattern.compile("\\{\\{(\\w+)}}");
    private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");

    @TempDir private Path folder;

    private final int demoPort = FreePorts.range(6);
    private final String tlsMember = "127.0.0.1:" + FreePorts.free();
    private final String standby = "127.0.0.1:" + FreePorts.free();
    private final String prometheus = "127.0.0.1:" + FreePorts.free();
    private final List<TestProcess> programs = new ArrayList<>();

    /** A query, and the labels that its series need for the legend or the variable. */
    private record Query(String expression, List<String> labels) {}

    @AfterEach
    void stopPrograms() {
        programs.forEach(TestProcess::closeWithChildren);
    }

    @Test
    void everyQueryReturnsDataAndKilledMemberRaisesAlerts() throws IOException {
        Tools.require("prometheus");
        String launcher = JangadaCommand.launcher().toString();
        TestProcess demo =
                start("demo", launcher, "demo", "--port=" + demoPort, "--dir=" + folder + "/demo");
        startMemberWithCertificate();
        startStandby();
        demo.awaitLine("press Ctrl-C to stop");
        startPrometheus();

        List<Query> queries = new ArrayList<>(dashboardQueries());
        assertThat(queries).hasSizeGreaterThan(30);
        for (AlertRule rule : AlertRule.all()) {
            List<MatchResult> selectors = SELECTOR.matcher(rule.expr()).results().toList();
            assertThat(selectors).as(rule.alert()).isNotEmpty();
            selectors.forEach(each -> queries.add(new Query(each.group(), List.of())));
        }
        try (Client client = Client.connect("127.0.0.1:" + demoPort)) {
            for (Query query : queries) {
                Await.sparingly(
                        query + " returns data",
                        () -> {
                            write(client);
                            return returnsData(query);
                        });
            }
        }

        Matcher member = Pattern.compile("n1 .* process ([0-9]+)").matcher(demo.log());
        assertThat(member.find()).as(demo.log()).isTrue();
        ProcessHandle.of(Long.parseLong(member.group(1))).orElseThrow().destroyForcibly();
        for (String alert : List.of("JangadaMemberDown", "JangadaPeerUnreachable")) {
            Query pending = new Query("ALERTS{alertname=\"" + alert + "\"}", List.of());
            Await.sparingly(alert, () -> returnsData(pending));
        }
    }

    /** Latency quantiles exist only while there are writes. */
    private static void write(Client client) {
        try {
            client.put("greeting", "hello");
        } catch (CallException busy) {
            System.out.println("a write failed: " + busy);
        }
    }

    /** The demo has no TLS and no continuous backup, so it lacks their metrics. */
    private void startMemberWithCertificate() {
        String peer = "https://127.0.0.1:" + FreePorts.free();
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(List.of("--data-dir=" + folder.resolve("tls"), "--peer-auto-tls"));
        command.add("--listen-client-urls=http://" + tlsMember);
        command.add("--advertise-client-urls=http://" + tlsMember);
        command.add("--backup-to=" + folder.resolve("backup"));
        command.add("--listen-peer-urls=" + peer);
        command.add("--initial-advertise-peer-urls=" + peer);
        start("tls", command.toArray(String[]::new)).awaitLine("ready to serve client requests");
    }

    private void startStandby() {
        String peer = "http://127.0.0.1:" + FreePorts.free();
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(List.of("--data-dir=" + folder.resolve("standby"), "--follow=" + tlsMember));
        command.add("--listen-client-urls=http://" + standby);
        command.add("--advertise-client-urls=http://" + standby);
        command.add("--listen-peer-urls=" + peer);
        command.add("--initial-advertise-peer-urls=" + peer);
        start("standby", command.toArray(String[]::new)).awaitLine("the standby has copied");
    }

    /** Starts Prometheus with the shipped configuration, on other ports and at a faster pace. */
    private void startPrometheus() throws IOException {
        String configuration =
                Files.readString(DeployFiles.PROMETHEUS.resolve("prometheus.yaml"))
                        .replace(":2379\"", ":" + demoPort + "\"")
                        .replace(":22379\"", ":" + (demoPort + 2) + "\"")
                        .replace(":32379\"", ":" + (demoPort + 4) + "\"")
                        .replace("15s", "2s");
        Path file = folder.resolve("prometheus.yaml");
        Files.writeString(
                file,
                configuration
                        + "  - {job_name: jangada-tls, static_configs: [{targets: ['%s']}]}\n"
                                .formatted(tlsMember)
                        + "  - {job_name: jangada-standby, static_configs: [{targets: ['%s']}]}\n"
                                .formatted(standby));
        Files.copy(DeployFiles.PROMETHEUS.resolve("alerts.yaml"), folder.resolve("alerts.yaml"));
        start(
                        "prometheus",
                        "prometheus",
                        "--config.file=" + file,
                        "--storage.tsdb.path=" + folder.resolve("tsdb"),
                        "--web.listen-address=" + prometheus)
                .awaitLine("Server is ready to receive web requests");
    }

    private TestProcess start(String log, String... command) {
        programs.add(TestProcess.start(folder.resolve(log + ".log"), List.of(command)));
        return programs.getLast();
    }

    private static List<Query> dashboardQueries() throws IOException {
        JsonObject dashboard =
                JsonParser.parseString(Files.readString(DeployFiles.DASHBOARD)).getAsJsonObject();
        List<Query> queries = new ArrayList<>();
        for (JsonObject variable : objects(dashboard.getAsJsonObject("templating"), "list")) {
            if (variable.get("type").getAsString().equals("query")) {
                Matcher values = LABEL_VALUES.matcher(variable.get("query").getAsString());
                assertThat(values.matches()).as("%s", variable).isTrue();
                queries.add(new Query(substitute(values.group(1)), List.of(values.group(2))));
            }
        }
        for (JsonObject panel : objects(dashboard, "panels")) {
            if (panel.get("type").getAsString().equals("row")) {
                assertThat(objects(panel, "panels")).as("panels in a collapsed row").isEmpty();
                continue;
            }
            for (JsonObject target : objects(panel, "targets")) {
                Stream<MatchResult> labels =
                        LEGEND_LABEL.matcher(target.get("legendFormat").getAsString()).results();
                queries.add(
                        new Query(
                                substitute(target.get("expr").getAsString()),
                                labels.map(label -> label.group(1)).toList()));
            }
        }
        return queries;
    }

    /** Replaces the variables as Grafana does when all members of the demo are selected. */
    private static String substitute(String expression) {
        return expression
                .replace("$job", "jangada")
                .replace("$instance", ".*")
                .replace("$__rate_interval", "1m");
    }

    private static List<JsonObject> objects(JsonObject parent, String field) {
        return parent.getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    /** Whether a series has the labels and a finite value. An invalid query throws. */
    private boolean returnsData(Query query) {
        String encoded = URLEncoder.encode(query.expression(), StandardCharsets.UTF_8);
        URI uri = URI.create("http://" + prometheus + "/api/v1/query?query=" + encoded);
        try (InputStream body = uri.toURL().openStream()) {
            JsonObject response =
                    JsonParser.parseString(new String(body.readAllBytes(), StandardCharsets.UTF_8))
                            .getAsJsonObject();
            return objects(response.getAsJsonObject("data"), "result").stream()
                    .anyMatch(series -> {
                        JsonArray sample = series.getAsJsonArray("value");
                        return !sample.get(1).getAsString().matches("NaN|.Inf")
                                && series.getAsJsonObject("metric")
                                        .keySet()
                                        .containsAll(query.labels());
                    });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
