package io.jangada.transport.internal.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.advice.ServerWording;
import io.jangada.node.internal.handshake.HandshakeErrors;
import io.jangada.node.internal.handshake.HelloRefusal;
import io.jangada.transport.TestTransport;
import io.jangada.transport.internal.protocol.PeerProtocol;
import io.jangada.transport.internal.wire.Hello;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Member 2 refuses hellos; the tests check what both sides log. */
class HandshakeErrorsTest {
    private final TestTransport refuser = new TestTransport(TestTransport.settings(2, 1, 1, 1));
    private final HelloExchange helloExchange =
            TestTransport.newHelloExchange(refuser.settings, refuser);

    @AfterEach
    void close() {
        refuser.close();
    }

    private static Hello.Builder hello() {
        return Hello.newBuilder()
                .setProtocolVersion(PeerProtocol.PROTOCOL_VERSION)
                .setClusterId(TestTransport.CLUSTER)
                .setFrom(1)
                .setTo(2)
                .setIncarnation(0x11)
                .setInitialCluster(TestTransport.INITIAL)
                .setLane(1)
                .setLowestClusterVersion(1)
                .setHighestClusterVersion(4)
                .setAllowedClusterVersion(1)
                .setClusterVersion(1);
    }

    private String refusal(Hello.Builder hello) {
        return TestTransport.refusalOf(
                helloExchange.verify(TestTransport.headersOf(hello.build().toByteArray()), null));
    }

    @Test
    void eachSideNamesItsOwnClusterIdAsThisMember() {
        String description = refusal(hello().setClusterId(0xc2));
        assertThat(HandshakeErrors.forRefuser(description, ServerWording.INSTANCE))
                .startsWith("cluster id differs: this member has c1, the peer says c2; ")
                .contains("--initial-cluster-token");
        assertThat(HandshakeErrors.forRefused(description, ServerWording.INSTANCE))
                .startsWith("cluster id differs: this member has c2, the peer has c1; ")
                .contains("--initial-cluster-token");
    }

    @Test
    void refusedMemberReadsEveryDifferenceFromItsOwnSide() {
        refuser.remember(TestTransport.id(1), 0x10);
        assertThat(HandshakeErrors.forRefused(refusal(hello()), ServerWording.INSTANCE))
                .contains("(incarnation 10, now 11)", "member remove 1");
        assertThat(
                        HandshakeErrors.forRefused(
                                refusal(hello().setProtocolVersion(1)), ServerWording.INSTANCE))
                .contains("this member has 1, the peer has 2; upgrade");
        assertThat(
                        HandshakeErrors.forRefused(
                                refusal(hello().setInitialCluster("a=$1\\")),
                                ServerWording.INSTANCE))
                .contains("this member has a=$1\\, the peer has a=1,b=2; give all");
        assertThat(HandshakeErrors.forRefused(refusal(hello().setTo(3)), ServerWording.INSTANCE))
                .contains("this member looks for 3, but the peer is 2; ", "member update");
        assertThat(HandshakeErrors.forRefused(refusal(hello().setFrom(9)), ServerWording.INSTANCE))
                .startsWith("the peer does not know this member (9), only [1]; ");
    }

    @Test
    void unknownDescriptionIsQuotedOnOneLine() {
        assertThat(HandshakeErrors.forRefused("lane 7\nis unknown", ServerWording.INSTANCE))
                .isEqualTo("the peer answered \"lane 7?is unknown\"");
    }

    @Test
    void removalReachesTheMemberOnlyWithTheIndexThatProvesIt() {
        String removed = "member 2 was removed from the cluster";
        helloExchange
                .handshake()
                .onRefused(TestTransport.id(1), new HelloRefusal(removed, null, true, true));
        assertThat(refuser.removed).isEmpty();

        helloExchange
                .handshake()
                .onRefused(
                        TestTransport.id(1),
                        new HelloRefusal(removed + " (as of committed index 5)", null, true, true));
        assertThat(refuser.removed).containsExactly(TestTransport.id(1));
    }
}
