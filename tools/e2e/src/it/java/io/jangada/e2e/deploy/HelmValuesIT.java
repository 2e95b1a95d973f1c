package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What the chart accepts and refuses before it reaches a cluster. */
final class HelmValuesIT {
    private static final String IMAGE = "--set=image.repository=registry.example:5000/jangada";

    @TempDir private Path folder;

    @BeforeAll
    static void assumeHelm() {
        Tools.assume("helm");
    }

    @Test
    void passesLintAndUsesImageOfThisVersion() {
        String chart = DeployFiles.CHART.toString();
        ExitResult lint =
                TestProcess.run(folder, List.of("helm", "lint", "--strict", chart, IMAGE));
        assertThat(lint.status()).as(lint.out()).isZero();
        assertThat(template("jangada", "replicas=3").out())
                .contains(
                        "image: \"registry.example:5000/jangada:" + ReportedVersions.JANGADA + "\"")
                .contains("helm.sh/chart: jangada-" + ReportedVersions.JANGADA + "\n")
                .doesNotContain("--max-cluster-version");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    image.repository=                    | image.repository is required
                    image.repository=jangada:0.5.0       | image/repository
                    replicas=2                           | replicas
                    replicaCount=5                       | replicaCount
                    resources.limits.memory=null         | memory
                    resources.limits.memory=2048m        | memory
                    maxClusterVersion=3                  | remove the hold under 0.8.0 first
                    maxClusterVersion=6                  | maxClusterVersion
                    backup.keep=0                        | keep
                    continuousBackup.to=/tmp             | continuousBackup/to
                    continuousBackup.to=/backups         | set continuousBackup.existingClaim
                    restore.from=/backups/a              | set continuousBackup.existingClaim
                    restore.toRevision=5                 | need restore.from
                    restore.toTime=2030-01-31T12:00:00   | restore/toTime
                    livenessProbe.periodSeconds=0        | livenessProbe/periodSeconds
                    extraEnv[0].name=ETCD_DATA_DIR       | remove it from extraEnv
                    extraVolumeMounts[0].name=a          | mountPath
                    podLabels.helm\\.sh/chart=a          | sets the label helm.sh/chart
                    podAnnotations.jangada\\.io/force-new-cluster=t | annotate one pod instead
                    standby.endpoints[0]=etcd            | standby/endpoints/0
                    standby.endpoints[0]=http://u:p@a:1  | standby/endpoints/0
                    standby.endpoints[0]=http://a:1,standby.caSecretName=a | use https
                    standby.endpoints[0]=http://a:1,restore.enabled=true   | a standby starts empty
                    monitoring.interval=15               | monitoring/interval
                    monitoring.labels.helm\\.sh/chart=a  | sets the label helm.sh/chart
                    tls.clientSecretName=root            | set tls.secretName too
                    tls.secretName=a,backup.enabled=true | set tls.clientSecretName
                    """)
    void refusesInvalidValuesAndNamesThem(String values, String message) {
        ExitResult run = template("jangada", values);
        assertThat(run.status()).isOne();
        assertThat(run.out()).contains(message);
    }

    @Test
    void passesTheSourceAndItsSecretsToTheMembers() {
        String secrets =
                "standby.caSecretName=ca,standby.clientSecretName=client,standby.passwordSecretName=login";
        String primary = template("jangada", secrets).out();

        assertThat(primary)
                .contains(
                        "--follow-cacert=/etc/jangada/source/ca.crt",
                        "--follow-cert=/etc/jangada/source/tls.crt",
                        "--follow-key=/etc/jangada/source/tls.key",
                        "--follow-password-file=/etc/jangada/source/password",
                        "mountPath: /etc/jangada/source")
                .containsIgnoringWhitespaces(
                        "ETCD_FOLLOW_USER valueFrom: secretKeyRef: name: \"login\" key: username")
                .containsIgnoringWhitespaces("name: \"ca\" items: - key: ca.crt path: ca.crt")
                .containsIgnoringWhitespaces(
                        "name: \"client\" items: - key: tls.crt path: tls.crt - key: tls.key")
                .containsIgnoringWhitespaces("name: \"login\" items: - key: password")
                .doesNotContain("--follow=");
        assertThat(template("jangada", "standby.endpoints={http://a:2379,http://[::1]:2379}").out())
                .contains("\"--follow=http://a:2379,http://[::1]:2379\"")
                .doesNotContain("--follow-", "/etc/jangada/source");
        // "helm upgrade --reuse-values" from an earlier chart.
        assertThat(template("jangada", "standby=null").out())
                .contains("kind: StatefulSet")
                .doesNotContain("--follow");
    }

    @Test
    void needsTheOperatorsCrdsOnlyOnRequest() {
        for (String values : List.of("replicas=3", "monitoring=null")) {
            assertThat(template("jangada", values).out())
                    .contains("kind: StatefulSet")
                    .doesNotContain("monitoring.coreos.com");
        }
    }

    @Test
    void alertsWatchTheJobOfTheServiceMonitor() throws IOException {
        String rules = Files.readString(DeployFiles.PROMETHEUS.resolve("alerts.yaml"));
        String own = rules.replace("job=~\".*jangada.*\"", "job=\"default/a-jangada\"");
        String both =
                "monitoring.prometheusRule=true,monitoring.serviceMonitor=true,monitoring.labels.release=stack";

        assertThat(own).doesNotContain("job=~");
        assertThat(object("PrometheusRule", both).get("spec")).isEqualTo(new Yaml().load(own));
        assertThat(object("PrometheusRule", "monitoring.prometheusRule=true").get("spec"))
                .isEqualTo(new Yaml().load(rules));
        assertThat(object("ServiceMonitor", both).toString())
                .contains("release=stack", "port=metrics", "replacement=default/a-jangada");
    }

    private Map<?, ?> object(String kind, String values) {
        ExitResult run = template("a", values);
        assertThat(run.status()).as(run.out()).isZero();
        for (Object document : new Yaml().loadAll(run.out())) {
            if (document instanceof Map<?, ?> object && kind.equals(object.get("kind"))) {
                return object;
            }
        }
        throw new AssertionError("no " + kind + " in " + run.out());
    }

    @Test
    void refusesNameThatIsTooLongForTheCronJob() {
        assertThat(template("a".repeat(37), "replicas=3").status()).isZero();
        assertThat(template("a".repeat(38), "replicas=3").out()).contains("at most 45");
    }

    private ExitResult template(String release, String values) {
        String chart = DeployFiles.CHART.toString();
        return TestProcess.run(
                folder, List.of("helm", "template", release, chart, IMAGE, "--set=" + values));
    }
}
