package io.jangada.tls.internal;

import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Applies a CA's name constraints to the alternative names of the certificates below it. As in Go,
 * they do not apply to a subject or its common name. Bouncy Castle's validator would ignore an
 * empty constraint, which stands for all names.
 */
final class NameConstraintCheck {
    private static final Set<Integer> SUPPORTED =
            Set.of(
                    GeneralName.dNSName,
                    GeneralName.iPAddress,
                    GeneralName.rfc822Name,
                    GeneralName.uniformResourceIdentifier);

    private NameConstraintCheck() {}

    /** Continues "the CA's certificate" with the constraint that is violated, or returns null. */
    static @Nullable String findViolation(X509Certificate authority, List<X509Certificate> below) {
        String oid = Extension.nameConstraints.getId();
        byte[] extension = authority.getExtensionValue(oid);
        if (extension == null) {
            return null;
        }
        try {
            NameConstraints constraints = NameConstraints.getInstance(unwrap(extension));
            List<GeneralSubtree> permitted = toList(constraints.getPermittedSubtrees());
            List<GeneralSubtree> excluded = toList(constraints.getExcludedSubtrees());
            if (authority.getCriticalExtensionOIDs().contains(oid)
                    && !Stream.concat(permitted.stream(), excluded.stream())
                            .allMatch(each -> isSupported(each.getBase()))) {
                return "has critical name constraints of a kind that is not supported";
            }
            for (X509Certificate certificate : below) {
                for (GeneralName name : alternativeNames(certificate)) {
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

    private static boolean isAllowed(
            GeneralName name, List<GeneralSubtree> permitted, List<GeneralSubtree> excluded) {
        List<GeneralName> ranges = ofKind(name, permitted);
        return (ranges.isEmpty() || ranges.stream().anyMatch(range -> isWithin(name, range)))
                && ofKind(name, excluded).stream().noneMatch(range -> isWithin(name, range));
    }

    private static List<GeneralName> ofKind(GeneralName name, List<GeneralSubtree> subtrees) {
        return subtrees.stream()
                .map(GeneralSubtree::getBase)
                .filter(base -> base.getTagNo() == name.getTagNo())
                .toList();
    }

    private static boolean isWithin(GeneralName name, GeneralName range) {
        if (name.getTagNo() == GeneralName.iPAddress) {
            return isInNetwork(
                    ASN1OctetString.getInstance(name.getName()).getOctets(),
                    ASN1OctetString.getInstance(range.getName()).getOctets());
        }
        String text = name.getName().toString().toLowerCase(Locale.ROOT);
        String limit = range.getName().toString().toLowerCase(Locale.ROOT);
        if (limit.contains("@")) {
            return text.equals(limit);
        }
        String host =
                name.getTagNo() == GeneralName.uniformResourceIdentifier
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
    private static boolean isInNetwork(byte[] address, byte[] network) {
        int length = address.length;
        return network.length == 2 * length
                && IntStream.range(0, length)
                        .allMatch(i -> ((address[i] ^ network[i]) & network[length + i]) == 0);
    }

    private static boolean isSupported(GeneralName name) {
        return SUPPORTED.contains(name.getTagNo());
    }

    private static List<GeneralSubtree> toList(GeneralSubtree @Nullable [] subtrees) {
        return subtrees == null ? List.of() : Arrays.asList(subtrees);
    }

    /** The JDK would hide all names of a certificate if it cannot parse one of them. */
    private static GeneralName[] alternativeNames(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
        return extension == null
                ? new GeneralName[0]
                : GeneralNames.getInstance(unwrap(extension)).getNames();
    }

    private static byte[] unwrap(byte[] extension) {
        return ASN1OctetString.getInstance(extension).getOctets();
    }
}
