package io.jangada.tls.internal;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The extended key usages of the two sides of a TLS connection. */
public enum Purpose {
    SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

    private static final String EXTENSION_OID = "2.5.29.37";
    private static final String ANY_OID = "2.5.29.37.0";

    final String usage;
    public final String oid;

    Purpose(String usage, String oid) {
        this.usage = usage;
        this.oid = oid;
    }

    /** A certificate without the extension allows every purpose. */
    public boolean isAllowedBy(X509Certificate certificate) {
        if (certificate.getExtensionValue(EXTENSION_OID) == null) {
            return true;
        }
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses != null && (uses.contains(oid) || uses.contains(ANY_OID));
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }
}
