package io.jangada.tls.internal;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies a CA's name constraints to the alternative names of the certificates below it. As in Go,
 * they do not apply to a subject or its common name. An empty constraint stands for all names.
 */
final class NameConstraintCheck {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";

    // The tags of a GeneralName (RFC 5280, section 4.2.1.6).
    private static final int EMAIL = 0x81;
    private static final int DNS_NAME = 0x82;
    private static final int URI_NAME = 0x86;
    private static final int IP_ADDRESS = 0x87;
    private static final Set<Integer> SUPPORTED = Set.of(EMAIL, DNS_NAME, URI_NAME, IP_ADDRESS);
    private static final Set<Integer> UNSUPPORTED = Set.of(0xa0, 0xa3, 0xa4, 0xa5, 0x88);

    private NameConstraintCheck() {}

    /** Continues "the CA's certificate" with the constraint that is violated, or returns null. */
    static @Nullable String findViolation(X509Certificate authority, List<X509Certificate> below) {
        byte[] extension = authority.getExtensionValue(NAME_CONSTRAINTS);
        if (extension == null) {
            return null;
        }
        try {
            List<Der> permitted = new ArrayList<>();
            List<Der> excluded = new ArrayList<>();
            for (Der subtrees : unwrap(extension)) {
                Der.require(!subtrees.content().isEmpty());
                Der.require(subtrees.tag() == Der.FIELD_0 || subtrees.tag() == Der.FIELD_1);
                for (Der subtree : subtrees.elements()) {
                    Der base = requireName(subtree.requireTag(Der.SEQUENCE).elements().getFirst());
                    (subtrees.tag() == Der.FIELD_0 ? permitted : excluded).add(base);
                }
            }
            if (authority.getCriticalExtensionOIDs().contains(NAME_CONSTRAINTS)
                    && !Stream.concat(permitted.stream(), excluded.stream())
                            .allMatch(NameConstraintCheck::isSupported)) {
                return "has critical name constraints of a kind that is not supported";
            }
            for (X509Certificate certificate : below) {
                for (Der name : alternativeNames(certificate)) {
                    if (isSupported(name) && !isAllowed(name, permitted, excluded)) {
                        return "has name constraints that forbid an alternative name of "
                                + certificate.getSubjectX500Principal();
                    }
                }
            }
            return null;
        } catch (RuntimeException malformed) {
            return "has name constraints, but they or the names below it are malformed";
        }
    }

    private static boolean isAllowed(Der name, List<Der> permitted, List<Der> excluded) {
        List<Der> ranges = ofKind(name, permitted);
        return (ranges.isEmpty() || ranges.stream().anyMatch(range -> isWithin(name, range)))
                && ofKind(name, excluded).stream().noneMatch(range -> isWithin(name, range));
    }

    private static List<Der> ofKind(Der name, List<Der> ranges) {
        return ranges.stream().filter(range -> range.tag() == name.tag()).toList();
    }

    private static boolean isWithin(Der name, Der range) {
        if (name.tag() == IP_ADDRESS) {
            return isInNetwork(name.content(), range.content());
        }
        String text = name.content().toLowerCase(Locale.ROOT);
        String limit = range.content().toLowerCase(Locale.ROOT);
        if (limit.contains("@")) {
            return text.equals(limit);
        }
        String host =
                name.tag() == URI_NAME
                        ? Objects.requireNonNull(URI.create(text).getHost())
                        : text.substring(text.lastIndexOf('@') + 1);
        if (host.endsWith(".")) {
            throw new IllegalArgumentException("a name in a certificate has no trailing dot");
        }
        // A leading dot asks for a subdomain.
        return limit.isEmpty()
                || host.equals(limit)
                || host.endsWith(limit.startsWith(".") ? limit : "." + limit);
    }

    /** A network is an address followed by its mask. */
    private static boolean isInNetwork(String address, String network) {
        int length = address.length();
        return network.length() == 2 * length
                && IntStream.range(0, length)
                        .allMatch(i ->
                                ((address.charAt(i) ^ network.charAt(i))
                                                & network.charAt(length + i))
                                        == 0);
    }

    private static boolean isSupported(Der name) {
        return SUPPORTED.contains(name.tag());
    }

    /** A name with any other tag could escape the constraints of its kind. */
    private static Der requireName(Der name) {
        Der.require(isSupported(name) || UNSUPPORTED.contains(name.tag()));
        return name;
    }

    /** The JDK would hide all names of a certificate if it cannot parse one of them. */
    private static List<Der> alternativeNames(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(ALTERNATIVE_NAMES);
        return extension == null
                ? List.of()
                : unwrap(extension).stream().map(NameConstraintCheck::requireName).toList();
    }

    private static List<Der> unwrap(byte[] extension) {
        return Der.read(extension).unwrap().requireTag(Der.SEQUENCE).elements();
    }
}
