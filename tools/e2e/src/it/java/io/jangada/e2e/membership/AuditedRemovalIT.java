package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A removed member exits at once, which must not cost the audit line of its own removal. */
@Tag("long")
final class AuditedRemovalIT {
    @RegisterExtension
    private static final EndToEndCluster CLUSTER = EndToEndCluster.withShortTimeouts();

    @Test
    void memberRecordsItsOwnRemoval() throws IOException {
        Path audit = CLUSTER.directory().resolve("audit.log");
        List<String> command = new ArrayList<>(CLUSTER.command(2, CLUSTER.data(2)));
        command.addAll(List.of("--audit-log-path=" + audit, "--strict-reconfig-check=false"));
        CLUSTER.kill(2);
        CLUSTER.start(2, command);
        CLUSTER.awaitServing(2);
        long id = CLUSTER.client(2).put("key", "value").header().memberId();

        Await.sparingly(
                "the member's exit",
                () -> {
                    try {
                        CLUSTER.client(2).removeMember(id);
                    } catch (CallException _) {
                        // The member may exit before it responds.
                    }
                    return !CLUSTER.member(2).isAlive();
                });

        assertThat(CLUSTER.member(2).awaitExit()).isEqualTo(ProcessTerminator.EXIT_REMOVED);
        assertThat(Files.readString(audit))
                .containsPattern("MemberRemove.*\"outcome\":\"(ok|unknown)\"");
    }
}
