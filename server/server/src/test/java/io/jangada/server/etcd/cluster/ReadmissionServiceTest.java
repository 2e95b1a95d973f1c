package io.jangada.server.etcd.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The requests that {@code member readmit} rejects. */
final class ReadmissionServiceTest {
    @TempDir Path directory;

    private static long addLearner(Client client) {
        return client.addMember(List.of("http://127.0.0.1:" + FreePorts.free(1).getFirst()), true)
                .member()
                .id();
    }

    @Test
    void rejectsMembersThatAreUnknownOrNotRefusedAndCallersOtherThanRoot() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4");
                Client client = member.client().build()) {
            long self = client.members(false).members().getFirst().id();
            long learner = addLearner(client);

            assertThatThrownBy(() -> client.readmitMember(0))
                    .hasMessageContaining("member not found");
            assertThatThrownBy(() -> client.readmitMember(7))
                    .hasMessageContaining("member not found");
            assertThatThrownBy(() -> client.readmitMember(self))
                    .hasMessageContaining("is not refused");
            assertThatThrownBy(() -> client.readmitMember(learner))
                    .hasMessageContaining("has not refused member %x", learner);

            member.enableAuth();
            assertThatThrownBy(() -> client.readmitMember(learner))
                    .hasMessageContaining("user name is empty");
        }
    }
}
