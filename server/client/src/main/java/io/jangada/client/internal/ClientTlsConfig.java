package io.jangada.client.internal;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.jangada.tls.Demands;
import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.tls.TlsFile;
import io.jangada.tls.Trust;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;

import javax.net.ssl.SSLSocketFactory;

/**
 * The client's TLS settings, and the SSL context built from them.
 *
 * <p>Internal to Jangada: public only for the command line.
 *
 * @param caCertificates the CA certificates that verify servers; null for the JDK's trust store
 * @param certificate the client certificate; null for none
 * @param key the private key of the client certificate
 * @param insecureSkipVerify whether to accept any server certificate
 * @param required whether to use TLS even though no other option is set
 */
public record ClientTlsConfig(
        @Nullable Path caCertificates,
        @Nullable Path certificate,
        @Nullable Path key,
        boolean insecureSkipVerify,
        boolean required) {

    public static final ClientTlsConfig NONE = new ClientTlsConfig(null, null, null, false, false);

    /**
     * Returns whether to use TLS. An endpoint without a scheme uses it if any TLS option is set.
     */
    public boolean isEnabledFor(Endpoint endpoint) {
        return switch (endpoint.scheme()) {
            case HTTP -> false;
            case HTTPS -> true;
            // A record's equals is generated at its first call, which delays a command by 20 ms.
            case NONE ->
                    caCertificates != null
                            || certificate != null
                            || key != null
                            || insecureSkipVerify
                            || required;
        };
    }

    /**
     * Builds the SSL context for gRPC connections.
     *
     * @throws IllegalArgumentException if a file cannot be used; the message names it
     */
    public SslContext context() {
        TlsFile authorities =
                caCertificates == null ? null : new TlsFile("the CA certificate", caCertificates);
        try {
            SslContextBuilder builder = SslContextBuilder.forClient();
            if (certificate != null && key != null) {
                builder.keyManager(
                        Identity.of(
                                new TlsFile("the client certificate", certificate),
                                new TlsFile("the client key", key)));
            } else if (certificate != null || key != null) {
                throw new IllegalArgumentException(
                        "a client certificate and its key must be given together; the "
                                + (key == null ? "key" : "certificate")
                                + " is missing");
            }
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .trustManager(
                            insecureSkipVerify
                                    ? Trust.insecureTrustAll()
                                    : Trust.ofFiles(authorities, null, Demands.NONE))
                    .protocols(Tls.PROTOCOLS)
                    .build();
        } catch (IOException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    /** Builds a socket factory with the same settings, for HTTPS requests outside gRPC. */
    public SSLSocketFactory socketFactory() {
        if (context() instanceof JdkSslContext jdkContext) {
            return jdkContext.context().getSocketFactory();
        }
        throw new IllegalStateException("the SSL context is not from the JDK provider");
    }
}
