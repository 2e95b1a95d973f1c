package io.jangada.embedded.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.boot.RefusalAdvice;
import io.jangada.transport.internal.handshake.HandshakeErrors;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LibraryAdviceTest {
    @Test
    void namesTheLibrarysCommandsWithDecimalIds() {
        String wiped =
                HandshakeErrors.forRefuser(
                        "incarnation of member 1f differs: this member has 1, the peer says 2");
        assertThat(LibraryAdvice.reword(wiped))
                .contains(
                        "\"jangada raft readmit 31\"",
                        "(jangada raft members remove 31) and add it with a new id")
                .doesNotContain("--");
        assertThat(LibraryAdvice.reword(RefusalAdvice.twoHistories("2")))
                .contains("OfflineTools.forceNewCluster")
                .doesNotContain("--");
        assertThat(
                        LibraryAdvice.reword(
                                HandshakeErrors.forRefused(
                                        "cluster id differs: this member has 1, the peer says 2")))
                .endsWith("the same member list and cluster name");
    }

    private static String onHost(String text) {
        return LibraryAdvice.forGroup(7, LibraryAdvice.reword(LibraryAdvice.withDecimalIds(text)));
    }

    @Test
    void namesOnlyCommandsThatAHostAccepts() {
        assertThat(
                        onHost(
                                HandshakeErrors.forRefuser(
                                        "incarnation of member 1f differs: this member has ab, the"
                                                + " peer says cd")))
                .contains(
                        "member 31 differs: this member has ab, the peer says cd",
                        "jangada raft readmit --group 7 31",
                        "jangada raft add-replica --group 7 HOST",
                        "commit: call RaftHost.forceNewGroup");
        assertThat(
                        onHost(
                                HandshakeErrors.forRefused(
                                        "the certificate of CN=a is not for a host where member 1f"
                                                + " is reached")))
                .endsWith("give member 31 a peer certificate that names that host");
    }

    @Test
    void convertsEveryMemberIdOfARefusalOnce() {
        for (String refusal :
                List.of(
                        "member id differs: this member is 1f, the peer looks for 1f",
                        "member id is unknown: this member knows 1f, 1f, the peer says 1f",
                        "member 1f was removed from the cluster",
                        "the data directory of member 1f is refused: it is old")) {
            for (String line :
                    List.of(
                            HandshakeErrors.forRefused(refusal),
                            HandshakeErrors.forRefuser(refusal))) {
                assertThat(onHost(line)).contains("31").doesNotContain("1f", "49");
            }
        }
    }
}
