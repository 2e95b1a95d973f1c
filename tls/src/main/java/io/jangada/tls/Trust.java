package io.jangada.tls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that accepts a certificate if a trusted CA signed it, it is currently valid, it
 * is not revoked, and it meets the given {@link Demands}. The JDK validates the chain. The CA and
 * revocation files are reloaded when they change. It is thread-safe.
 *
 * <p>Two rules follow Go instead of the JDK, so that certificates that work with etcd work here:
 * the key usage bits of the leaf are ignored, and a host name may have any syntax.
 */
public final class Trust extends X509ExtendedTrustManager {

    /** Supplies the JDK's trust manager for the current CA file, for each handshake. */
    private final Supplier<X509ExtendedTrustManager> delegate;

    private final @Nullable ReloadingValue<List<X509CRL>> revoked;
    private final Demands demands;
    private final boolean hasAuthorityFile;

    private Trust(
            Supplier<X509ExtendedTrustManager> delegate,
            @Nullable ReloadingValue<List<X509CRL>> revoked,
            Demands demands,
            boolean hasAuthorityFile) {
        this.hasAuthorityFile = hasAuthorityFile;
        this.delegate = delegate;
        this.revoked = revoked;
        this.demands = demands;
    }

    /**
     * Loads the trusted CAs and the revocation lists.
     *
     * @param authorities a PEM file of CA certificates; null for the JDK's default trust store
     * @param revoked a file of certificate revocation lists from any of those CAs; null for none
     * @throws IOException if a file is unusable; the message names the file
     */
    public static Trust of(@Nullable Path authorities, @Nullable Path revoked, Demands demands)
            throws IOException {
        ReloadingValue<List<X509CRL>> crls =
                revoked == null
                        ? null
                        : new ReloadingValue<>(List.of(revoked), () -> Pem.readCrls(revoked));
        if (authorities == null) {
            X509ExtendedTrustManager standard = jdkTrustManager(null);
            return new Trust(() -> standard, crls, demands, false);
        }
        ReloadingValue<X509ExtendedTrustManager> fromFile =
                new ReloadingValue<>(
                        List.of(authorities), () -> jdkTrustManager(Pem.certificates(authorities)));
        return new Trust(fromFile::get, crls, demands, true);
    }

    /**
     * Returns the certificates of the authority file, reloaded if it has changed. The list is empty
     * if the JDK's default authorities are used.
     */
    public List<X509Certificate> authorities() {
        return hasAuthorityFile ? List.of(getAcceptedIssuers()) : List.of();
    }

    /**
     * Returns a trust manager that accepts every certificate. Connections are then encrypted but
     * not authenticated, and so are open to man-in-the-middle attacks.
     */
    public static X509ExtendedTrustManager insecureTrustAll() {
        return new TrustAllManager();
    }

    /**
     * @deprecated Use {@link #insecureTrustAll}.
     */
    @Deprecated
    public static X509ExtendedTrustManager inAnybody() {
        return insecureTrustAll();
    }

    private static X509ExtendedTrustManager jdkTrustManager(
            @Nullable List<X509Certificate> authorities) throws IOException {
        try {
            KeyStore store = null;
            if (authorities != null) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (X509Certificate authority : authorities) {
                    store.setCertificateEntry(Integer.toString(store.size()), authority);
                }
            }
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager found) {
                    return found;
                }
            }
            throw new IllegalStateException("this JDK provides no X.509 trust manager");
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot build a trust store from the CA certificates", unusable);
        }
    }

    private void checkAdditionalRules(X509Certificate[] chain) throws CertificateException {
        X509Certificate leaf = chain[0];
        // The JDK skips this for a leaf that is itself in the authority file.
        leaf.checkValidity();
        if (revoked != null) {
            for (X509CRL list : revoked.get()) {
                for (X509Certificate each : chain) {
                    if (isRevokedBy(list, each)) {
                        throw new CertificateException(describe(leaf) + " was revoked");
                    }
                }
            }
        }
        String violation = demands.findViolation(leaf);
        if (violation != null) {
            throw new CertificateException(describe(leaf) + " is refused: " + violation);
        }
    }

    private static boolean isRevokedBy(X509CRL list, X509Certificate certificate) {
        return list.getIssuerX500Principal().equals(certificate.getIssuerX500Principal())
                && list.isRevoked(certificate);
    }

    private static String describe(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal();
    }

    @Override
    public void checkClientTrusted(
            X509Certificate[] chain, String algorithm, @Nullable SSLEngine engine)
            throws CertificateException {
        SSLEngine view = WithoutSignatureList.ifNeeded(chain, engine);
        delegate.get().checkClientTrusted(WithoutKeyUsage.forLeafOf(chain), algorithm, view);
        checkAdditionalRules(chain);
    }

    @Override
    public void checkServerTrusted(
            X509Certificate[] chain, String algorithm, @Nullable SSLEngine engine)
            throws CertificateException {
        SSLEngine view = WithoutSignatureList.ifNeeded(chain, engine);
        HostNameCheck.Validation validation =
                () ->
                        delegate.get()
                                .checkServerTrusted(
                                        WithoutKeyUsage.forLeafOf(chain), algorithm, view);
        if (engine != null) {
            HostNameCheck.validate(
                    chain,
                    engine.getHandshakeSession(),
                    engine.getSSLParameters(),
                    engine::setSSLParameters,
                    validation);
        } else {
            validation.run();
        }
        checkAdditionalRules(chain);
    }

    @Override
    public void checkClientTrusted(
            X509Certificate[] chain, String algorithm, @Nullable Socket socket)
            throws CertificateException {
        delegate.get().checkClientTrusted(WithoutKeyUsage.forLeafOf(chain), algorithm, socket);
        checkAdditionalRules(chain);
    }

    @Override
    public void checkServerTrusted(
            X509Certificate[] chain, String algorithm, @Nullable Socket socket)
            throws CertificateException {
        HostNameCheck.Validation validation =
                () ->
                        delegate.get()
                                .checkServerTrusted(
                                        WithoutKeyUsage.forLeafOf(chain), algorithm, socket);
        if (socket instanceof SSLSocket tls) {
            HostNameCheck.validate(
                    chain,
                    tls.getHandshakeSession(),
                    tls.getSSLParameters(),
                    tls::setSSLParameters,
                    validation);
        } else {
            validation.run();
        }
        checkAdditionalRules(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm)
            throws CertificateException {
        delegate.get().checkClientTrusted(WithoutKeyUsage.forLeafOf(chain), algorithm);
        checkAdditionalRules(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String algorithm)
            throws CertificateException {
        delegate.get().checkServerTrusted(WithoutKeyUsage.forLeafOf(chain), algorithm);
        checkAdditionalRules(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.get().getAcceptedIssuers();
    }

    private static final class TrustAllManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(
                X509Certificate[] chain, String algorithm, @Nullable SSLEngine engine) {}

        @Override
        public void checkServerTrusted(
                X509Certificate[] chain, String algorithm, @Nullable SSLEngine engine) {}

        @Override
        public void checkClientTrusted(
                X509Certificate[] chain, String algorithm, @Nullable Socket socket) {}

        @Override
        public void checkServerTrusted(
                X509Certificate[] chain, String algorithm, @Nullable Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String algorithm) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String algorithm) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
