package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.BackgroundCommand;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.text.ByteText;
import io.jangada.client.testing.FakeServer;
import io.jangada.client.testing.FakeServer.Behaviour.Respond;

import org.junit.jupiter.api.Test;

/** Tests the output of {@code member add}. */
final class MemberCommandsTest {

    private static Output add(String... arguments) throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(0));
                BackgroundCommand command = BackgroundCommand.start(server.port, arguments)) {
            return command.awaitExit();
        }
    }

    @Test
    void printsWhetherMemberIsLearner() throws Exception {
        assertThat(add("member", "add", "d", "--peer-urls=http://h:1").out())
                .startsWith("Member                7 added to cluster                0\n");
        assertThat(add("member", "add", "d", "--peer-urls=http://h:1", "--learner").out())
                .startsWith(
                        "Member                7 added as learner to cluster                0\n");
    }

    @Test
    void preservesNonAsciiMemberName() throws Exception {
        String name = ByteText.of("jo\u00e3o");
        assertThat(add("member", "add", name, "--peer-urls=http://h:1").out())
                .contains("ETCD_NAME=\"" + name + "\"\n")
                .contains("ETCD_INITIAL_CLUSTER=\"" + name + "=http://h:1\"\n");
    }
}
