package io.jangada.tls.internal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;

/**
 * Decodes keys. The JDK reads only PKCS #8 and SubjectPublicKeyInfo, so a key in PKCS #1 (RFC 8017)
 * or SEC 1 (RFC 5915) is first wrapped in one of these.
 */
final class PemKeys {
    private static final Der RSA = Der.sequence(Algorithms.RSA, Der.NULL);
    private static final List<String> FACTORIES =
            List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA");

    private interface Decoder<K> {
        K decode(KeyFactory factory) throws GeneralSecurityException;
    }

    private PemKeys() {}

    static PrivateKey privateKey(PemBlock block) throws IOException {
        if (block.isEncrypted()) {
            throw block.error("has a password; decrypt it with `openssl pkey`");
        }
        byte[] info = block.decode(key -> toPkcs8(block.label(), key.unwrap())).toByteArray();
        return decode(block, factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(info)));
    }

    private static Der toPkcs8(String label, Der key) {
        Der wrapped = new Der(Der.OCTET_STRING, key.encoded());
        return switch (label) {
            case "RSA PRIVATE KEY" -> Der.sequence(Der.ZERO, RSA, wrapped);
            case "EC PRIVATE KEY" -> Der.sequence(Der.ZERO, curveOf(key), wrapped);
            default -> key;
        };
    }

    /** Returns null if the block holds no public key. */
    static @Nullable PublicKey publicKey(PemBlock block) throws IOException {
        if (block.isEncrypted()
                || !block.label().matches("(RSA )?PUBLIC KEY|(RSA|EC) PRIVATE KEY")) {
            return null;
        }
        Der info = block.decode(key -> toPublicKeyInfo(block.label(), key.unwrap()));
        return info.content().isEmpty()
                ? null
                : decode(
                        block,
                        factory ->
                                factory.generatePublic(new X509EncodedKeySpec(info.toByteArray())));
    }

    /** The result is empty for an EC key that omits its public part. */
    private static Der toPublicKeyInfo(String label, Der key) {
        List<Der> fields = key.elements();
        return switch (label) {
            case "RSA PUBLIC KEY" ->
                    Der.sequence(RSA, new Der(Der.BIT_STRING, "\0" + key.encoded()));
            case "RSA PRIVATE KEY" ->
                    toPublicKeyInfo("RSA PUBLIC KEY", Der.sequence(fields.get(1), fields.get(2)));
            case "EC PRIVATE KEY" ->
                    fields.getLast().tag() == Der.FIELD_1
                            ? Der.sequence(curveOf(key), fields.getLast().unwrap())
                            : Der.sequence();
            default -> key;
        };
    }

    private static Der curveOf(Der key) {
        return Der.sequence(Algorithms.EC, key.elements().get(2).requireTag(Der.FIELD_0).unwrap());
    }

    private static <K> K decode(PemBlock block, Decoder<K> decoder) throws IOException {
        for (String algorithm : FACTORIES) {
            try {
                return decoder.decode(KeyFactory.getInstance(algorithm));
            } catch (GeneralSecurityException | RuntimeException otherKind) {
                // A factory refuses the keys of all other algorithms.
            }
        }
        throw block.error("is malformed, or its kind is not supported");
    }
}
