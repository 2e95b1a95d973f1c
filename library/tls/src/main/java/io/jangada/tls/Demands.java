package io.jangada.tls;

import io.jangada.tls.internal.Purpose;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The constraints that a certificate must meet in addition to being signed by a trusted CA.
 *
 * @param commonNames the allowed common names; empty to allow any
 * @param hosts the certificate must be valid for at least one of these hosts; empty to allow any
 * @param role the required extended key usage
 */
public record Demands(List<String> commonNames, List<String> hosts, Role role) {

    /** No constraints. */
    public static final Demands NONE = new Demands(List.of(), List.of(), Role.ANY);

    /**
     * A constraint on the extended key usage. A certificate presented by a client must always allow
     * client authentication as well.
     */
    public enum Role {
        /** No further constraint. */
        ANY,
        /** The certificate must allow server authentication, as a member's does. */
        MEMBER,
        /** The certificate must not allow server authentication. */
        CLIENT
    }

    public Demands {
        commonNames = List.copyOf(commonNames);
        hosts = List.copyOf(hosts);
    }

    /**
     * Describes the first constraint that {@code certificate} violates, or returns null if it meets
     * them all.
     */
    @Nullable String findViolation(X509Certificate certificate) {
        String name = Names.common(certificate);
        if (!commonNames.isEmpty() && !commonNames.contains(name)) {
            return "its common name, " + name + ", is not one of the allowed names " + commonNames;
        }
        if (!hosts.isEmpty() && hosts.stream().noneMatch(host -> Names.covers(certificate, host))) {
            return "it is not valid for any of the allowed hosts " + hosts;
        }
        return switch (role) {
            case ANY -> null;
            case MEMBER ->
                    allowsServerAuth(certificate)
                            ? null
                            : "it is a client's certificate, but a member's (with serverAuth usage)"
                                    + " is required";
            case CLIENT ->
                    allowsServerAuth(certificate)
                            ? "it is a member's certificate (with serverAuth usage), but a client's"
                                    + " is required"
                            : null;
        };
    }

    /** A certificate without an extended key usage does not count as a server certificate. */
    private static boolean allowsServerAuth(X509Certificate certificate) {
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses != null && uses.contains(Purpose.SERVER.oid);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }
}
