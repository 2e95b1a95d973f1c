package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A member on a rolled-back or empty data directory is refused until it is re-admitted. In CI,
 * SafeDefaultsTest rolls back a real directory, DiskRollbackTest simulates each kind, and
 * SecureRunbooksIT re-admits a server.
 */
@Tag("slow")
final class RolledBackMemberIT {
    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    @Test
    void refusedMemberLosesNoWriteAndVotesAgainAfterOneCommand() {
        String id =
                Long.toHexString(CLUSTER.client().status(CLUSTER.endpoint(1)).header().memberId());
        String command = "jangada member readmit " + id;
        Path older = CLUSTER.directory().resolve("older");
        CLUSTER.kill(1);
        List<String> copy = List.of("cp", "-a", CLUSTER.data(1).toString(), older.toString());
        assertThat(TestProcess.run(CLUSTER.directory(), copy).status()).isZero();
        CLUSTER.start(1);
        // Each write needs member 1, so the member that is left has seen its new start.
        writeWithout(0, "seen");
        CLUSTER.start(0);
        writeWithout(2, "precious");
        CLUSTER.kill(0, 1);

        // Members 1 and 2 are a majority, and neither has the write.
        CLUSTER.start(1, older);
        CLUSTER.start(2);
        CLUSTER.member(1).awaitLine(command);
        CLUSTER.member(2).awaitLine(command);
        CLUSTER.member(2).awaitLine("--force-new-cluster");
        Client impatient = CLUSTER.client(2).withTimeout(SHORT_TIMEOUT);
        assertThatThrownBy(() -> impatient.put("other", "write")).isInstanceOf(CallException.class);
        CLUSTER.start(0);
        CLUSTER.awaitServing(0);
        CLUSTER.awaitServing(2);
        assertHas(2, "precious");

        assertThat(readmit(id).out()).contains(id + " re-admitted to cluster");
        CLUSTER.awaitServing(1);
        writeWithout(0, "after the rollback");
        assertHas(1, "precious");
        CLUSTER.start(0);
        CLUSTER.awaitServing(0);

        CLUSTER.kill(1);
        Path empty = CLUSTER.directory().resolve("empty");
        CLUSTER.start(1, empty);
        assertThat(CLUSTER.member(1).awaitExit()).isEqualTo(JangadaCommand.HALTED);
        assertThat(readmit(id).status()).isZero();
        CLUSTER.start(1, empty);
        CLUSTER.awaitServing(1);
        writeWithout(2, "after the wipe");
        assertHas(1, "precious");
    }

    /** Kills a member and writes through member 1, which then has to vote or acknowledge. */
    private static void writeWithout(int member, String key) {
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            CLUSTER.awaitServing(i);
        }
        CLUSTER.kill(member);
        Await.until(
                "a write without " + EndToEndCluster.name(member),
                () -> {
                    try {
                        return CLUSTER.client(1).withTimeout(SHORT_TIMEOUT).put(key, "v") != null;
                    } catch (CallException noLeaderYet) {
                        return false;
                    }
                });
    }

    private static void assertHas(int member, String key) {
        assertThat(CLUSTER.client(member).get(Operation.Get.of(Range.key(key))).count()).isOne();
    }

    private static ExitResult readmit(String id) {
        CLUSTER.awaitServing(0);
        CLUSTER.awaitServing(2);
        return JangadaCommand.runClient(
                "--endpoints=" + CLUSTER.endpoint(0) + "," + CLUSTER.endpoint(2),
                "--command-timeout=1m",
                "member",
                "readmit",
                id);
    }
}
