package io.jangada.tls;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Runs a TLS handshake between a client and a server in memory. */
final class InMemoryHandshake {
    private InMemoryHandshake() {}

    /**
     * Runs the handshake and returns the server's session.
     *
     * @param host the host name that the client expects
     * @throws CertificateException if either side rejects the other's certificate
     */
    static SSLSession run(
            @Nullable Identity client,
            X509ExtendedTrustManager clientTrust,
            Identity server,
            @Nullable X509ExtendedTrustManager serverTrust,
            String host)
            throws GeneralSecurityException, SSLException {
        SSLEngine clientEngine = context(client, clientTrust).createSSLEngine(host, 1);
        SSLParameters strict = clientEngine.getSSLParameters();
        strict.setEndpointIdentificationAlgorithm("HTTPS");
        clientEngine.setSSLParameters(strict);
        clientEngine.setUseClientMode(true);
        SSLEngine serverEngine = context(server, serverTrust).createSSLEngine();
        serverEngine.setUseClientMode(false);
        serverEngine.setNeedClientAuth(serverTrust != null);
        try {
            exchange(clientEngine, serverEngine);
        } catch (SSLException refused) {
            Throwable cause = refused;
            while (cause != null && !(cause instanceof CertificateException)) {
                cause = cause.getCause();
            }
            if (cause instanceof CertificateException rejection) {
                throw rejection;
            }
            throw refused;
        }
        return serverEngine.getSession();
    }

    private static SSLContext context(
            @Nullable Identity identity, @Nullable X509ExtendedTrustManager trust)
            throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                identity == null ? null : new KeyManager[] {identity},
                trust == null ? null : new TrustManager[] {trust},
                null);
        return context;
    }

    private static void exchange(SSLEngine clientEngine, SSLEngine serverEngine)
            throws SSLException {
        int size = clientEngine.getSession().getPacketBufferSize() * 2;
        ByteBuffer toServer = ByteBuffer.allocate(size);
        ByteBuffer toClient = ByteBuffer.allocate(size);
        for (int turns = 0; turns < 50; turns++) {
            step(clientEngine, toClient, toServer);
            step(serverEngine, toServer, toClient);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        ByteBuffer none = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
        Runnable task = engine.getDelegatedTask();
        while (task != null) {
            task.run();
            task = engine.getDelegatedTask();
        }
        if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP
                || engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
            engine.wrap(ByteBuffer.allocate(0), out);
        }
        in.flip();
        if (in.hasRemaining()) {
            engine.unwrap(in, none);
        }
        in.compact();
    }
}
