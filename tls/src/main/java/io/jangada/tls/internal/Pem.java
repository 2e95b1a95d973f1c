package io.jangada.tls.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads PEM files, accepting the key formats that common tools produce. Every {@link IOException}
 * names the file and the cause. A block that would be lost is an error.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Pem {
    private static final int BYTES_MAX = 16 << 20;

    private Pem() {}

    /**
     * Returns all certificates in the file, in order. It may also hold keys and signing requests.
     *
     * @throws IOException if the file is unreadable or malformed, or has no certificate
     */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : readBlocks(file)) {
            if (block.label().endsWith("CERTIFICATE")) {
                certificates.add(toCertificate(block));
            } else if (!block.label().matches(".*(KEY|PARAMETERS|REQUEST)")) {
                throw block.error("would have no effect among certificates; remove or convert it");
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " has no certificate in PEM form");
        }
        return List.copyOf(certificates);
    }

    private static X509Certificate toCertificate(PemBlock block) throws IOException {
        if (!block.label().matches("(X509 |TRUSTED )?CERTIFICATE")) {
            throw block.error("is not an X.509 certificate");
        }
        boolean isTrusted = block.label().startsWith("TRUSTED");
        if (isTrusted && block.decode(Pem::hasTrustSettings)) {
            throw block.error(
                    "has OpenSSL's trust settings, which would have no effect; remove them with"
                            + " `openssl x509`");
        }
        InputStream encoded =
                block.decode(
                        values -> open(isTrusted ? values.elements().getFirst() : values.unwrap()));
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(encoded);
        } catch (CertificateException malformed) {
            throw block.error("is malformed: " + malformed.getMessage());
        }
    }

    /** After the certificate, OpenSSL lists its trusted uses, then its rejected ones as [0]. */
    private static boolean hasTrustSettings(Der values) {
        return values.elements().stream()
                .skip(1)
                .flatMap(settings -> settings.requireTag(Der.SEQUENCE).elements().stream())
                .filter(field -> field.tag() == Der.SEQUENCE || field.tag() == Der.FIELD_0)
                .anyMatch(uses -> !uses.content().isEmpty());
    }

    /** A {@link CertificateFactory} would search anything but a sequence for PEM text. */
    private static InputStream open(Der value) {
        return new ByteArrayInputStream(value.requireTag(Der.SEQUENCE).toByteArray());
    }

    /**
     * Returns the file's private key, in PKCS #8, PKCS #1 or SEC 1 format.
     *
     * @throws IOException if the file is unreadable or malformed, or has not exactly one key
     */
    public static PrivateKey key(Path file) throws IOException {
        PrivateKey found = null;
        for (PemBlock block : readBlocks(file)) {
            if (block.label().endsWith("PRIVATE KEY")) {
                PrivateKey key = PemKeys.privateKey(block);
                if (found != null && !found.equals(key)) {
                    throw block.error("is a second key; keep only one");
                }
                found = key;
            }
        }
        if (found == null) {
            throw new IOException(file + " has no private key in PEM form without a password");
        }
        return found;
    }

    /**
     * Returns the first public key in the file, which may be part of a certificate or a key pair.
     *
     * @throws IOException if the file is unreadable or malformed, or has no public key
     */
    public static PublicKey publicKey(Path file) throws IOException {
        for (PemBlock block : readBlocks(file)) {
            if (block.label().endsWith("CERTIFICATE")) {
                return toCertificate(block).getPublicKey();
            }
            PublicKey key = PemKeys.publicKey(block);
            if (key != null) {
                return key;
            }
        }
        throw new IOException(file + " has no public key in PEM form");
    }

    /** Reads any number of certificate revocation lists, in PEM or in DER. */
    public static List<X509CRL> readCrls(Path file) throws IOException {
        byte[] content = readBytes(file);
        List<X509CRL> lists = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            // DER begins with a sequence that is longer than 127 bytes.
            if (content.length > 1 && content[0] == 0x30 && content[1] < 0) {
                InputStream rest = new ByteArrayInputStream(content);
                while (rest.available() > 0) {
                    lists.add((X509CRL) factory.generateCRL(rest));
                }
            } else {
                for (PemBlock block : PemBlock.split(file, new String(content, ISO_8859_1))) {
                    if (!block.label().equals("X509 CRL")) {
                        throw block.error("is not a revocation list, and revokes nothing");
                    }
                    InputStream encoded = block.decode(values -> open(values.unwrap()));
                    lists.add((X509CRL) factory.generateCRL(encoded));
                }
            }
        } catch (CRLException | CertificateException malformed) {
            throw new IOException(
                    file + " has a malformed revocation list: " + malformed.getMessage());
        }
        if (lists.isEmpty()) {
            throw new IOException(file + " has no certificate revocation list");
        }
        return List.copyOf(lists);
    }

    private static List<PemBlock> readBlocks(Path file) throws IOException {
        return PemBlock.split(file, new String(readBytes(file), ISO_8859_1));
    }

    private static byte[] readBytes(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory; name the PEM file");
        }
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException missing) {
            throw new IOException(file + " does not exist");
        } catch (IOException failed) {
            throw new IOException(file + " cannot be read: " + reason(failed));
        }
        if (content.length > BYTES_MAX) {
            throw new IOException(file + " is too large for a PEM file: the limit is 16 MiB");
        }
        return content;
    }

    /** The message of a {@link FileSystemException} may be no more than the file's name. */
    static String reason(IOException failed) {
        return switch (failed) {
            case AccessDeniedException denied -> "permission denied";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> failed.toString();
        };
    }
}
