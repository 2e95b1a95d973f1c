package io.jangada.server.tls;

import com.google.common.base.Throwables;

import io.jangada.tls.Tls;
import io.jangada.transport.internal.text.ExceptionMessages;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.SslContext;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Pattern;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Chooses BoringSSL or the JDK for each connection. Thread-safe.
 *
 * <p>BoringSSL is faster, but accepts fewer certificates. The member's own files show most such
 * cases. The other side's certificate shows only when a handshake fails, so that host gets the JDK
 * from its next attempt on. Both providers ask the same trust manager.
 */
final class TlsProviderSelector {
    static final int JDK_HOSTS_MAX = 1024;

    private static final System.Logger LOG = System.getLogger(TlsProviderSelector.class.getName());
    private static final String PROPERTY = "jangada.tlsProvider";

    /**
     * An error of BoringSSL, except an alert that refuses this member's certificate, and an
     * unreadable record: clients that give up send their alert unencrypted.
     */
    private static final Pattern NATIVE_ERROR =
            Pattern.compile(
                    "OPENSSL_internal:(?!\\w+_ALERT_(BAD_CERTIFICATE|CERTIFICATE_|UNKNOWN_CA)"
                            + "|BAD_PACKET_LENGTH|BAD_DECRYPT)");

    private final TlsRole role;
    private final Tls tls;
    private final SslContext jdk;
    private final boolean jdkOnly = isJdkForced();

    // Guarded by this.
    private final SequencedSet<String> jdkHosts = new LinkedHashSet<>();
    private List<X509Certificate> certificates = List.of();
    private @Nullable BoringSsl boringSsl;
    private boolean clientNeedsJdk;
    private String loggedChoice = "";

    TlsProviderSelector(TlsRole role, Tls tls) {
        this.role = role;
        this.tls = tls;
        this.jdk = JdkTls.newContext(role, tls);
        followFiles();
    }

    private static boolean isJdkForced() {
        String value = System.getProperty(PROPERTY, "auto");
        return switch (value) {
            case "auto" -> false;
            case "jdk" -> true;
            default ->
                    throw new IllegalArgumentException(
                            "-D" + PROPERTY + " must be auto or jdk, was \"" + value + "\"");
        };
    }

    synchronized SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        followFiles();
        return boringSsl == null || jdkHosts.contains(host)
                ? jdk.newEngine(allocator, host, port)
                : boringSsl.newEngine(allocator, host, port);
    }

    SSLEngine newJdkEngine(ByteBufAllocator allocator) {
        return jdk.newEngine(allocator);
    }

    /** Chooses anew if the member's certificate or its CAs have changed. */
    private synchronized void followFiles() {
        if (jdkOnly) {
            logChoice("the JDK, because of -D" + PROPERTY + "=jdk");
            return;
        }
        if (clientNeedsJdk) {
            return;
        }
        List<X509Certificate> current = new ArrayList<>(tls.identity().chain());
        if (tls.mutual()) {
            Collections.addAll(current, tls.trust().getAcceptedIssuers());
        }
        if (current.equals(certificates)) {
            return;
        }
        certificates = current;
        closeBoringSsl();
        try {
            boringSsl = BoringSsl.open(role, tls, jdk.cipherSuites(), current);
            logChoice("BoringSSL");
        } catch (SSLException unsuitable) {
            fallBackToJdk(unsuitable);
        }
    }

    /**
     * Leaves BoringSSL until the member stops if it would refuse this trusted client. Others have
     * the same kind of certificate, and a client in a container comes back from another address.
     */
    synchronized void onGrpcClientServedByJdk(SSLSession session) {
        if (boringSsl == null) {
            return;
        }
        try {
            BoringSsl.checkCertificates(
                    withoutUnneededKeys(
                            Arrays.stream(session.getPeerCertificates())
                                    .map(X509Certificate.class::cast)
                                    .toList()));
        } catch (SSLException unsuitable) {
            clientNeedsJdk = true;
            fallBackToJdk(unsuitable);
        }
    }

    /** Drops the certificates with unsupported keys if the client is trusted without them. */
    private List<X509Certificate> withoutUnneededKeys(List<X509Certificate> bundle) {
        List<X509Certificate> rest = new ArrayList<>(bundle);
        if (!rest.subList(1, rest.size()).removeIf(each -> !BoringSsl.hasSupportedKey(each))) {
            return bundle;
        }
        try {
            tls.trust()
                    .checkClientTrusted(
                            rest.toArray(X509Certificate[]::new),
                            rest.getFirst().getPublicKey().getAlgorithm());
            return rest;
        } catch (CertificateException needed) {
            return bundle;
        }
    }

    private void fallBackToJdk(SSLException reason) {
        closeBoringSsl();
        logChoice("the JDK instead of BoringSSL, because " + ExceptionMessages.describe(reason));
    }

    private void closeBoringSsl() {
        if (boringSsl != null) {
            boringSsl.close();
            boringSsl = null;
        }
    }

    private void logChoice(String choice) {
        if (!choice.equals(loggedChoice)) {
            loggedChoice = choice;
            LOG.log(Level.INFO, "TLS for " + role.description + " uses " + choice);
        }
    }

    synchronized void onNativeHandshakeFailed(String host, Throwable failure) {
        if (maySucceedOnJdk(failure) && jdkHosts.add(host)) {
            if (jdkHosts.size() > JDK_HOSTS_MAX) {
                jdkHosts.removeFirst();
            }
            LOG.log(
                    Level.INFO,
                    "TLS for %s now uses the JDK with %s, because a handshake failed on BoringSSL"
                            .formatted(role.description, host));
        }
    }

    /**
     * A client whose key BoringSSL does not offer to verify looks like one without a certificate.
     */
    private static boolean maySucceedOnJdk(Throwable failure) {
        boolean refusedByBoringSsl = false;
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof OpenSslCertificateException) {
                return false; // The trust manager's verdict is the same on both.
            }
            refusedByBoringSsl |=
                    cause instanceof CertificateException
                            || NATIVE_ERROR.matcher(String.valueOf(cause.getMessage())).find();
        }
        return refusedByBoringSsl;
    }
}
