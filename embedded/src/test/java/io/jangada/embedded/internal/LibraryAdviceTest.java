package io.jangada.embedded.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.boot.RefusalAdvice;
import io.jangada.transport.internal.handshake.HandshakeErrors;

import org.junit.jupiter.api.Test;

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
}
