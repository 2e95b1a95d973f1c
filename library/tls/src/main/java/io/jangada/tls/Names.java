package io.jangada.tls;

import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/**
 * Reads the names in a certificate: its common name and its subject alternative names.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Names {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** The key under which a TLS session keeps its peer's name, which is costly to parse. */
    private static final String SESSION_KEY = "io.jangada.commonName";

    private Names() {}

    /** Returns the common name of the session's peer, or an empty string without a certificate. */
    public static String ofPeer(@Nullable SSLSession session) {
        if (session == null) {
            return "";
        }
        if (session.getValue(SESSION_KEY) instanceof String known) {
            return known;
        }
        String name;
        try {
            name = common((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            name = "";
        }
        session.putValue(SESSION_KEY, name);
        return name;
    }

    /**
     * Returns the subject's common name, or an empty string if it has none. If there are several,
     * it returns the most specific one, because directories put the names of groups before that of
     * the user.
     */
    public static String common(X509Certificate certificate) {
        return common(certificate.getSubjectX500Principal());
    }

    static String common(X500Principal subject) {
        String last = "";
        try {
            for (Rdn part : new LdapName(subject.getName()).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                if (name != null && name.get() instanceof String text) {
                    last = text;
                }
            }
        } catch (NamingException unreadable) {
            return "";
        }
        return last;
    }

    /**
     * Returns whether the certificate has a DNS name or an IP address among its subject alternative
     * names.
     */
    public static boolean hasHosts(X509Certificate certificate) {
        return subjectAlternativeNames(certificate).stream()
                .anyMatch(name ->
                        name.getFirst().equals(DNS_NAME) || name.getFirst().equals(IP_ADDRESS));
    }

    /**
     * Returns whether a subject alternative name matches {@code host}, which is a DNS name or an IP
     * address. A wildcard matches exactly the leftmost label, as in RFC 6125.
     */
    public static boolean covers(X509Certificate certificate, String host) {
        return subjectAlternativeNames(certificate).stream()
                .anyMatch(name -> {
                    String text = String.valueOf(name.get(1));
                    return switch ((int) name.getFirst()) {
                        case DNS_NAME ->
                                !IPAddress.isValid(bareAddress(host)) && matches(text, host);
                        case IP_ADDRESS -> isSameAddress(text, host);
                        default -> false;
                    };
                });
    }

    /** Returns whether two certificates have the same subject and the same alternative names. */
    public static boolean areSame(X509Certificate one, X509Certificate other) {
        return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && Set.copyOf(subjectAlternativeNames(one))
                        .equals(Set.copyOf(subjectAlternativeNames(other)));
    }

    private static Collection<List<?>> subjectAlternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    private static boolean matches(String pattern, String host) {
        String wanted = withoutDot(host);
        String named = pattern.toLowerCase(Locale.ROOT);
        if (!named.startsWith("*.")) {
            return !wanted.isEmpty() && (named.equals(wanted) || named.equalsIgnoreCase(host));
        }
        int dot = wanted.indexOf('.');
        return dot > 0 && wanted.substring(dot).equals(named.substring(1));
    }

    private static String withoutDot(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    /** Strips the brackets and the zone of an IPv6 address: a certificate holds neither. */
    public static String bareAddress(String host) {
        return host.contains(":") ? host.replaceAll("^\\[|(%.*|\\])$", "") : host;
    }

    private static boolean isSameAddress(String one, String other) {
        String address = bareAddress(other);
        try {
            // getByName would look up anything but an address literal in the DNS.
            return IPAddress.isValid(one)
                    && IPAddress.isValid(address)
                    && InetAddress.getByName(one).equals(InetAddress.getByName(address));
        } catch (UnknownHostException notAnAddress) {
            return false;
        }
    }
}
