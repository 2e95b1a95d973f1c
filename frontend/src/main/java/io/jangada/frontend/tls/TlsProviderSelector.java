package io.jangada.frontend.tls;

import io.jangada.tls.Tls;
import io.jangada.transport.internal.text.ExceptionMessages;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Ranks BoringSSL and the JDK for one port, or for the connections to peers, by the configuration
 * alone. Thread-safe.
 *
 * <p>BoringSSL is faster, but refuses some valid certificates, and the other side shows its
 * certificate only after the engine is chosen. The JDK therefore comes first wherever the member
 * receives a certificate. Both providers ask the same trust manager.
 */
final class TlsProviderSelector {
    private static final System.Logger LOG = System.getLogger(TlsProviderSelector.class.getName());
    private static final String PROPERTY = "jangada.tlsProvider";

    private enum Order {
        JDK_ONLY,
        JDK_FIRST,
        BORINGSSL_FIRST
    }

    private final TlsRole role;
    private final Tls tls;
    private final Order order;
    private final SslContext jdk;

    // Guarded by this.
    private List<X509Certificate> certificates = List.of();
    private @Nullable BoringSsl boringSsl;
    private String loggedChoice = "";

    TlsProviderSelector(TlsRole role, Tls tls) {
        this.role = role;
        this.tls = tls;
        this.order = order(role == TlsRole.PEER_DIALER || tls.mutual());
        this.jdk = JdkTls.newContext(role, tls);
        switch (order) {
            case JDK_ONLY -> logChoice("the JDK, because of -D" + PROPERTY + "=jdk");
            case JDK_FIRST -> logChoice("the JDK, which verifies more kinds of certificates");
            case BORINGSSL_FIRST -> followFiles();
        }
    }

    static boolean isAutomatic() {
        return System.getProperty(PROPERTY, "auto").equals("auto");
    }

    private static Order order(boolean receivesCertificates) {
        String value = System.getProperty(PROPERTY, "auto");
        return switch (value) {
            case "auto" -> receivesCertificates ? Order.JDK_FIRST : Order.BORINGSSL_FIRST;
            case "jdk" -> Order.JDK_ONLY;
            case "boringssl" -> Order.BORINGSSL_FIRST;
            default ->
                    throw new IllegalArgumentException(
                            "-D%s must be auto, jdk or boringssl, was \"%s\""
                                    .formatted(PROPERTY, value));
        };
    }

    /** Returns an engine of the provider that comes first. A server's engine needs no host. */
    SSLEngine newEngine(ByteBufAllocator allocator, @Nullable String host, int port) {
        return order == Order.BORINGSSL_FIRST
                ? newNativeEngineIfPossible(allocator, host, port)
                : jdk.newEngine(allocator, host, port);
    }

    /** Returns a server's engine for a hello that the first provider refuses. */
    SSLEngine newSecondEngine(ByteBufAllocator allocator) {
        return order == Order.JDK_FIRST
                ? newNativeEngineIfPossible(allocator, null, -1)
                : jdk.newEngine(allocator);
    }

    private synchronized SSLEngine newNativeEngineIfPossible(
            ByteBufAllocator allocator, @Nullable String host, int port) {
        followFiles();
        return boringSsl == null
                ? jdk.newEngine(allocator, host, port)
                : boringSsl.newEngine(allocator, host, port);
    }

    /** Sets BoringSSL up anew if the member's certificate or its CAs have changed. */
    private synchronized void followFiles() {
        List<X509Certificate> current = new ArrayList<>(tls.identity().chain());
        if (tls.mutual()) {
            Collections.addAll(current, tls.trust().getAcceptedIssuers());
        }
        if (current.equals(certificates)) {
            return;
        }
        certificates = current;
        if (boringSsl != null) {
            boringSsl.close();
            boringSsl = null;
        }
        String choice = "BoringSSL";
        try {
            boringSsl = BoringSsl.open(role, tls, jdk.cipherSuites(), current);
        } catch (SSLException unsuitable) {
            choice =
                    "the JDK instead of BoringSSL, because "
                            + ExceptionMessages.describe(unsuitable);
        }
        if (order == Order.BORINGSSL_FIRST) {
            logChoice(choice);
        }
    }

    private synchronized void logChoice(String choice) {
        if (!choice.equals(loggedChoice)) {
            loggedChoice = choice;
            LOG.log(Level.INFO, "TLS for " + role.description + " uses " + choice);
        }
    }
}
