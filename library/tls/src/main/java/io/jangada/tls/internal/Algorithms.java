package io.jangada.tls.internal;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Map;
import java.util.Set;

/** The keys and the signatures of certificates that Go's TLS accepts. */
public final class Algorithms {
    private static final int RSA_BITS_MIN = 1024;
    private static final int RSA_BITS_MAX = 8192;
    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final String RSA_PSS = "1.2.840.113549.1.1.10";
    private static final String EC = "1.2.840.10045.2.1";
    private static final String ED25519 = "1.3.101.112";

    /** P-256, P-384 and P-521. */
    private static final Set<String> CURVES =
            Set.of("1.2.840.10045.3.1.7", "1.3.132.0.34", "1.3.132.0.35");

    /** RSA and ECDSA with SHA-256, SHA-384 and SHA-512, and Ed25519. */
    private static final Set<String> SIGNATURES =
            Set.of(
                    "1.2.840.113549.1.1.11",
                    "1.2.840.113549.1.1.12",
                    "1.2.840.113549.1.1.13",
                    "1.2.840.10045.4.3.2",
                    "1.2.840.10045.4.3.3",
                    "1.2.840.10045.4.3.4",
                    ED25519);

    /** In RSA-PSS, the salt must be as long as the hash. */
    private static final Map<String, Integer> PSS_SALT_BYTES =
            Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);

    private Algorithms() {}

    /** Continues "the certificate" with what is wrong with its key, or returns null. */
    public static @Nullable String findKeyDefect(X509Certificate certificate) {
        AlgorithmIdentifier kind =
                SubjectPublicKeyInfo.getInstance(certificate.getPublicKey().getEncoded())
                        .getAlgorithm();
        String algorithm = kind.getAlgorithm().getId();
        if (algorithm.equals(RSA) && certificate.getPublicKey() instanceof RSAPublicKey key) {
            int bits = key.getModulus().bitLength();
            return bits >= RSA_BITS_MIN && bits <= RSA_BITS_MAX
                    ? null
                    : "has an RSA key of %d bits, but needs %d to %d"
                            .formatted(bits, RSA_BITS_MIN, RSA_BITS_MAX);
        }
        boolean knownCurve =
                algorithm.equals(EC)
                        && kind.getParameters() instanceof ASN1ObjectIdentifier curve
                        && CURVES.contains(curve.getId());
        return knownCurve || algorithm.equals(ED25519)
                ? null
                : "has a key that is not RSA, P-256, P-384, P-521 or Ed25519";
    }

    /** Continues "the certificate" with what is wrong with its signature, or returns null. */
    static @Nullable String findSignatureDefect(X509Certificate certificate) {
        if (certificate.getSigAlgOID().equals(RSA_PSS)) {
            return hasUsualPssParameters(certificate)
                    ? null
                    : "is signed with RSA-PSS, but not with SHA-256, SHA-384 or SHA-512 and a salt"
                            + " as long as the hash";
        }
        return SIGNATURES.contains(certificate.getSigAlgOID())
                ? null
                : "is signed with %s, but needs SHA-256, SHA-384, SHA-512 or Ed25519"
                        .formatted(certificate.getSigAlgName());
    }

    private static boolean hasUsualPssParameters(X509Certificate certificate) {
        byte[] encoded = certificate.getSigAlgParams();
        if (encoded == null) {
            return false;
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
            parameters.init(encoded);
            PSSParameterSpec pss = parameters.getParameterSpec(PSSParameterSpec.class);
            String hash = pss.getDigestAlgorithm();
            return PSS_SALT_BYTES.getOrDefault(hash, -1) == pss.getSaltLength()
                    && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
                    && mask.getDigestAlgorithm().equals(hash);
        } catch (GeneralSecurityException | IOException malformed) {
            return false;
        }
    }

    /** Whether the certificate's public key verifies a signature made with {@code key}. */
    public static boolean keyMatches(X509Certificate certificate, PrivateKey key) {
        byte[] text = {1, 2, 3};
        try {
            Signature signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException mismatch) {
            return false;
        }
    }

    /** The name of the signature algorithm to use with {@code key}. */
    public static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC", "ECDSA" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }
}
