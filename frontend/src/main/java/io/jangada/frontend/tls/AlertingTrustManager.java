package io.jangada.frontend.tls;

import io.jangada.tls.Tls;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.internal.tcnative.CertificateVerifier;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Makes BoringSSL refuse a certificate with an alert that says so. For any exception but {@link
 * OpenSslCertificateException}, it reports an internal error to the other side.
 */
final class AlertingTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager trust;
    private final boolean mutual;

    AlertingTrustManager(Tls tls) {
        this.trust = tls.trust();
        this.mutual = tls.mutual();
    }

    private static CertificateException withAlert(CertificateException refused) {
        return new OpenSslCertificateException(
                refused.getMessage(), refused, CertificateVerifier.X509_V_ERR_CERT_REJECTED);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm, SSLEngine engine)
            throws CertificateException {
        try {
            trust.checkClientTrusted(chain, algorithm, engine);
        } catch (CertificateException refused) {
            throw withAlert(refused);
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
            throw withAlert(refused);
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
