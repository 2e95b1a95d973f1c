package io.jangada.server.tls;

import io.jangada.tls.Tls;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Throws {@link OpenSslCertificateException} for a certificate that would be refused on the JDK
 * too, so that {@link TlsProviderSelector} keeps its host on BoringSSL.
 */
final class VerdictTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager trust;
    private final boolean mutual;

    VerdictTrustManager(Tls tls) {
        this.trust = tls.trust();
        this.mutual = tls.mutual();
    }

    /** Netty's session rules out some keys in a chain, so such a refusal is not a verdict. */
    private static CertificateException asVerdict(
            X509Certificate[] chain, CertificateException refused) {
        return Arrays.stream(chain).allMatch(BoringSsl::hasSupportedKey)
                ? new OpenSslCertificateException(
                        refused.getMessage(), refused, CertificateVerifier.X509_V_ERR_CERT_REJECTED)
                : refused;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm, SSLEngine engine)
            throws CertificateException {
        try {
            trust.checkClientTrusted(chain, algorithm, engine);
        } catch (CertificateException refused) {
            throw asVerdict(chain, refused);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm, Socket socket)
            throws CertificateException {
        trust.checkClientTrusted(chain, algorithm, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm)
            throws CertificateException {
        trust.checkClientTrusted(chain, algorithm);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String algorithm, SSLEngine engine)
            throws CertificateException {
        try {
            trust.checkServerTrusted(chain, algorithm, engine);
        } catch (CertificateException refused) {
            throw asVerdict(chain, refused);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String algorithm, Socket socket)
            throws CertificateException {
        trust.checkServerTrusted(chain, algorithm, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String algorithm)
            throws CertificateException {
        trust.checkServerTrusted(chain, algorithm);
    }

    /** Avoids parsing the JDK's default CAs on a port that requests no client certificate. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return mutual ? trust.getAcceptedIssuers() : new X509Certificate[0];
    }
}
