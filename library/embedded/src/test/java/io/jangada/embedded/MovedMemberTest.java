package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

class MovedMemberTest extends ClusterTestBase {
    @Test
    void listensAtTheAddressInItsLogOrSnapshot() throws IOException {
        cluster.startFounders(3);
        cluster.add(3, 1);
        cluster.stop(3);
        cluster.node(1).changeAddress(3, cluster.address(7)).join();
        cluster.start(cluster.builder(3).listen(cluster.address(7)));
        cluster.add(3, 1);
        Await.until(
                "the move is on disk",
                () -> cluster.node(3).node().metrics().walQueuedBytes() == 0);
        cluster.stop(3);

        int oldPort = Integer.parseInt(cluster.address(3).split(":", -1)[1]);
        try (ServerSocket _ = new ServerSocket(oldPort, 1, InetAddress.getLoopbackAddress())) {
            cluster.start(cluster.founder(3, 3).retainedEntries(0));
            assertThat(cluster.sum(3)).isEqualTo(2);
            cluster.node(3).snapshot().join();
            cluster.stop(3);

            cluster.start(cluster.builder(3));
            assertThat(cluster.sum(3)).isEqualTo(2);
            cluster.stop(3);
        }
        assertThatThrownBy(cluster.founder(3, 2).member(3, cluster.address(8))::start)
                .hasMessageContainingAll("has moved to " + cluster.address(7), "set listen");
    }
}
