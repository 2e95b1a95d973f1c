package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.cli.TestCommands;
import io.jangada.client.Client;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

@Tag("long")
final class ResetRootPasswordTest {
    private static final String EXISTING = "--initial-cluster-state=existing";

    @TempDir private Path data;

    private static CommandResult reset(Path directory, String input) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        try {
            return TestCommands.run("reset-root-password", directory + "");
        } finally {
            System.setIn(original);
        }
    }

    private static List<String> usersSeenWith(TestMember member, String password) {
        try (Client client = member.client().user("root", password).build()) {
            return client.users().all().names();
        }
    }

    @Test
    void oneMemberResetsThePasswordOfTheCluster() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        String slow = "--election-timeout=1000";
        Path file = data.resolve("m0/member/root-password");
        try (TestMember other = TestMember.launch(data, ports, 1, slow)) {
            try (TestMember member = TestMember.launch(data, ports, 0, slow)) {
                member.awaitReady();
                other.awaitReady();
                member.enableAuth();
                assertThat(reset(data.resolve("m0"), "new\n").err()).contains("is in use");
            }

            assertThat(reset(data.resolve("m0"), "nëw password\r\n").exit()).isZero();
            assertThat(file).content().doesNotContain("password");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");

            try (TestMember member = TestMember.launch(data, ports, 0, slow)) {
                member.awaitReady();
                assertThat(file).doesNotExist();
                assertThat(usersSeenWith(other, "nëw password")).containsExactly("root");
                assertThatThrownBy(() -> usersSeenWith(other, "secret"))
                        .hasMessageContaining("authentication failed");
            }
        }
    }

    @Test
    void requestThatSurvivedACrashDoesNotUndoALaterChange() throws Exception {
        try (TestMember member = TestMember.start(data)) {
            member.enableAuth();
        }
        assertThat(reset(data, "reset").exit()).isZero();
        Path file = data.resolve("member/root-password");
        byte[] request = Files.readAllBytes(file);
        try (TestMember member = TestMember.start(data, EXISTING);
                Client client = member.client().user("root", "reset").build()) {
            client.users().changePassword("root", "later");
        }
        Files.write(file, request);

        try (TestMember member = TestMember.start(data, EXISTING)) {
            assertThat(usersSeenWith(member, "later")).containsExactly("root");
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void refusesBadInputAndChangesNothing() throws Exception {
        assertThat(reset(data, "new").err()).contains("no subdirectory \"member\"");
        TestMember.start(data).close();
        assertThat(reset(data, "new").err()).contains("no user root");
        try (TestMember member = TestMember.start(data, EXISTING)) {
            member.enableAuth();
        }

        assertThat(reset(data, "\n").err()).contains("1 to 72 bytes");
        assertThat(reset(data, "x".repeat(73)).err()).contains("1 to 72 bytes");
        assertThat(reset(data, "\uFEFFnew").err()).contains("byte order mark");
        CommandResult asArgument = TestCommands.run("reset-root-password", data + "", "hunter2");
        assertThat(asArgument.exit()).isOne();
        assertThat(asArgument.err()).contains("standard input").doesNotContain("hunter2");
        assertThat(data.resolve("member/root-password")).doesNotExist();
    }
}
