package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.health.HealthGrpc;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the lists of calls, HTTP paths and metrics in the manual against the server. */
public final class CompatibilityTest {
    private static final Path ROOT = Path.of("../..");
    private static final String CODE = "`([^`]+)`";
    public static final List<ServiceDescriptor> SERVICES =
            List.of(
                    AuthGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor(),
                    KVGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    ServerReflectionGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor());

    private static Set<String> all(String page, String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(page)
                .results()
                .map((MatchResult found) -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void listsExactlyTheServedCalls() throws IOException {
        Set<String> calls = new TreeSet<>();
        for (ServiceDescriptor service : SERVICES) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                String name = service.getName();
                calls.add(
                        name.substring(name.lastIndexOf('.') + 1)
                                + "."
                                + method.getBareMethodName());
            }
        }
        Set<String> listed = new TreeSet<>();
        for (List<String> row : rows("reference/compatibility.md", "Calls")) {
            for (String method : all(row.get(1), CODE)) {
                listed.add(row.getFirst().replace("`", "") + "." + method);
            }
        }
        assertThat(listed).isEqualTo(calls);
    }

    /** Returns the cells of the rows of the first table under a heading, without the header row. */
    private static List<List<String>> rows(String page, String heading) throws IOException {
        return Files.readAllLines(ROOT.resolve("docs").resolve(page)).stream()
                .dropWhile(line -> !line.endsWith("# " + heading))
                .dropWhile(line -> !line.startsWith("| `"))
                .takeWhile(line -> line.startsWith("| `"))
                .map(line -> Stream.of(line.split("\\|", -1)).skip(1).map(String::strip).toList())
                .toList();
    }

    /** Returns the names in the first column of the first table under a heading. */
    private static Set<String> firstColumn(String page, String heading) throws IOException {
        Set<String> names = new TreeSet<>();
        rows(page, heading).forEach(row -> names.addAll(all(row.getFirst(), CODE)));
        return names;
    }

    private static Set<String> listedMetrics() throws IOException {
        Set<String> metrics = firstColumn("reference/compatibility.md", "Metrics");
        metrics.addAll(firstColumn("operate/monitoring.md", "Metrics"));
        return metrics;
    }

    @Test
    void servesEveryListedPath(@TempDir Path directory) throws Exception {
        Set<String> paths = firstColumn("reference/compatibility.md", "HTTP paths");
        assertThat(paths).contains("/health", "/livez", "/readyz", "/metrics", "/version", "/v3/");
        try (TestMember member = TestMember.start(directory)) {
            for (String path : paths) {
                String one = path.endsWith("/") ? path + "kv/range" : path;
                // The only voter must not be stopped.
                List<Integer> served = path.equals("/can-stop") ? List.of(503) : List.of(200, 405);
                assertThat(member.http("GET", one).statusCode()).as(path).isIn(served);
            }
        }
    }

    @Test
    void listsExactlyTheExportedMetrics(@TempDir Path directory) throws Exception {
        Set<String> metrics;
        try (TestMember member = TestMember.start(directory.resolve("a"), "--metrics=extensive");
                TestMember standby =
                        TestMember.start(
                                directory.resolve("b"),
                                "--follow=127.0.0.1:" + member.address().getPort())) {
            metrics = all(member.body("/metrics"), "^# TYPE (\\S+) ");
            assertThat(metrics).noneMatch(name -> name.contains("standby"));
            metrics.addAll(all(standby.body("/metrics"), "^# TYPE (jangada_standby\\S+) "));
        }
        assertThat(listedMetrics()).isEqualTo(metrics);
    }

    @Test
    void everyListedMetricOccursInATest() throws IOException {
        Set<String> untested = listedMetrics();
        assertThat(untested).isNotEmpty();
        for (String sources : List.of("src", "../cli/src", "../../tools/e2e/src")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.toList()) {
                    if (file.toString().matches(".*(Test|IT)\\.java")) {
                        untested.removeIf(Files.readString(file)::contains);
                    }
                }
            }
        }
        assertThat(untested).isEmpty();
    }
}
