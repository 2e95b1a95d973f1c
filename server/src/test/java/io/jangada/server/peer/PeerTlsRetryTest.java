package io.jangada.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.testing.Await;
import io.jangada.testing.frontend.OnBothTlsProviders;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Demands;
import io.jangada.tls.Identity;
import io.jangada.tls.Names;
import io.jangada.tls.Tls;
import io.jangada.tls.Trust;
import io.jangada.transport.Address;
import io.jangada.transport.PeerTls;
import io.jangada.transport.internal.socket.SeedCalls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A call to a peer whose first TLS handshake fails. */
final class PeerTlsRetryTest extends OnBothTlsProviders {
    /** The first byte of a TLS hello. */
    private static final int HANDSHAKE_RECORD = 22;

    @TempDir private Path folder;

    /** A peer of 0.6.0 closes the first connection of a host whose certificate needs the JDK. */
    @Test
    void firstCallSurvivesOneFailedHandshake() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            peer.setSoTimeout((int) Await.TIMEOUT.toMillis());
            Address seed =
                    Objects.requireNonNull(
                            Address.ofListener("https://127.0.0.1:" + peer.getLocalPort()));
            PeerTls tls = peerTls();
            var call =
                    new FutureTask<>(() ->
                            SeedCalls.fetchMembers(
                                    seed, tls, Await.TIMEOUT, NettyPeerSockets::new));
            Thread.ofPlatform().start(call);
            for (int attempt = 0; attempt < 2; attempt++) {
                try (Socket accepted = peer.accept()) {
                    assertThat(accepted.getInputStream().read()).isEqualTo(HANDSHAKE_RECORD);
                }
            }
            assertThatThrownBy(call::get).isInstanceOf(ExecutionException.class);
        }
    }

    private PeerTls peerTls() throws IOException {
        TestCertificates certificates = new TestCertificates(folder).member("db");
        Identity identity = Identity.of(certificates.file("db.crt"), certificates.file("db.key"));
        Trust trust = Trust.of(certificates.file("ca.crt"), null, Demands.NONE);
        return new PeerTls(
                identity, identity, trust, true, Tls.PROTOCOLS, List.of(), Names::covers);
    }
}
