package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.cli.output.ResultPrinter.EndpointStatus;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.MemberStatus;
import io.jangada.client.Result;
import io.jangada.client.VersionedStatus;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** Jangada's versions follow etcdctl's columns and fields, and appear only if they are reported. */
final class EndpointStatusOutputTest {
    private static final MemberStatus STATUS =
            new MemberStatus(
                    new Result.Header(1, 2, 3, 4),
                    "3.6.5",
                    "3.6.0",
                    10,
                    10,
                    50,
                    2,
                    false,
                    7,
                    4,
                    7,
                    List.of(),
                    false,
                    false,
                    "");
    private static final EndpointStatus REPORTING =
            new EndpointStatus("a:1", new VersionedStatus(STATUS, "0.5.0", 1, 2, 0));
    private static final EndpointStatus NOT_REPORTING =
            new EndpointStatus("b:1", new VersionedStatus(STATUS, "", 0, 0, 0));

    private static final String ETCD_CELLS =
            ", 2, 3.6.5, 3.6.0, 10 B, 10 B, 0%, 50 B, true, false, 4, 7, 7, , , false";

    private static String print(String format, EndpointStatus... results) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandConsole console =
                new CommandConsole(
                        InputStream.nullInputStream(), out, OutputStream.nullOutputStream());
        ResultPrinter.of(format, false, false, console).endpointStatuses(List.of(results));
        return out.toString(UTF_8);
    }

    @Test
    void simpleFormatGivesEveryRowOfAMixedClusterTheSameCells() {
        assertThat(print("simple", REPORTING, NOT_REPORTING).lines())
                .containsExactly(
                        "a:1" + ETCD_CELLS + ", 0.5.0, 1, 2", "b:1" + ETCD_CELLS + ", , , ");
    }

    @Test
    void listingOfEtcdHasOnlyTheColumnsOfEtcdctl() {
        assertThat(print("simple", NOT_REPORTING)).isEqualTo("b:1" + ETCD_CELLS + "\n");
        assertThat(print("table", NOT_REPORTING)).contains("| DOWNGRADE ENABLED |\n");
    }

    @Test
    void showsTheHistoryOnlyInFormatsWithNamedFields() {
        var forked = new EndpointStatus("a:1", new VersionedStatus(STATUS, "0.5.0", 1, 2, -2));
        assertThat(print("json", forked)).contains("\"jangadaHistory\":\"fffffffffffffffe\"");
        assertThat(print("fields", forked)).contains("\"JangadaHistory\" : \"fffffffffffffffe\"");
        assertThat(print("simple", forked)).isEqualTo(print("simple", REPORTING));
        assertThat(print("table", forked)).isEqualTo(print("table", REPORTING));
    }

    @Test
    void tableEndsWithTheVersions() {
        assertThat(print("table", REPORTING, NOT_REPORTING).replaceAll(" +", " "))
                .contains(
                        "| DOWNGRADE ENABLED | JANGADA VERSION | CLUSTER VERSION | MAX CLUSTER"
                                + " VERSION |\n",
                        "| false | 0.5.0 | 1 | 2 |\n",
                        "| false | | | |\n");
    }

    @Test
    void jsonHasTheVersionsOnlyIfReported() {
        assertThat(print("json", REPORTING))
                .endsWith(
                        "\"dbSizeQuota\":50,\"jangadaVersion\":\"0.5.0\",\"jangadaClusterVersion\":1,\"jangadaMaxClusterVersion\":2}}]\n");
        assertThat(print("json", NOT_REPORTING)).endsWith("\"dbSizeQuota\":50}}]\n");
    }

    @Test
    void fieldsHaveTheVersionsOnlyIfReported() {
        assertThat(print("fields", REPORTING))
                .endsWith(
                        """
                        "DowngradeEnabled" : false
                        "JangadaVersion" : "0.5.0"
                        "JangadaClusterVersion" : 1
                        "JangadaMaxClusterVersion" : 2

                        """);
        assertThat(print("fields", NOT_REPORTING)).endsWith("\"DowngradeEnabled\" : false\n\n");
    }
}
