package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.examples.ClientTour;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Java client example prints the expected output, also on a second run. */
final class ClientTourTest {
    @Test
    void printsExpectedOutputOnRepeatedRuns(@TempDir Path directory) throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            String endpoint = "127.0.0.1:" + member.address().getPort();
            for (int visit = 1; visit <= 2; visit++) {
                List<String> out = new ArrayList<>();
                ClientTour.run(List.of(endpoint), out::add);
                assertThat(out)
                        .containsExactly(
                                "visit " + visit,
                                "PUT services/mail",
                                "DELETE services/mail",
                                "printed: true",
                                "captain: anna");
            }
            try (Client client = Client.connect(endpoint)) {
                assertThat(client.get("tour/visits")).isPresent();
                assertThat(client.get("visits")).isEmpty();
            }
        }
    }
}
