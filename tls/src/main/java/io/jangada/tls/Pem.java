package io.jangada.tls;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMException;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes PEM files, accepting the key formats that common tools produce. Every {@link
 * IOException} names the file.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class Pem {
    /** A larger file is rejected without being read. */
    private static final long BYTES_MAX = 16 << 20;

    private Pem() {}

    /**
     * Returns all certificates in the file, in order.
     *
     * @throws IOException if the file is unreadable or malformed, or has no certificate
     */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Object part : readObjects(file)) {
            if (part instanceof X509CertificateHolder holder) {
                try {
                    certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
                } catch (CertificateException malformed) {
                    throw new IOException(file + " has a malformed certificate", malformed);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " has no certificate in PEM form");
        }
        return List.copyOf(certificates);
    }

    /**
     * Returns the first unencrypted private key in the file, in PKCS #8, PKCS #1 or SEC 1 format.
     *
     * @throws IOException if the file is unreadable or malformed, or has no such key
     */
    public static PrivateKey key(Path file) throws IOException {
        for (Object part : readObjects(file)) {
            PrivateKeyInfo info =
                    switch (part) {
                        case PEMKeyPair pair -> pair.getPrivateKeyInfo();
                        case PrivateKeyInfo bare -> bare;
                        default -> null;
                    };
            if (info != null) {
                try {
                    return new JcaPEMKeyConverter().getPrivateKey(info);
                } catch (IOException malformed) {
                    throw new IOException(file + " has a key that cannot be used", malformed);
                }
            }
        }
        throw new IOException(file + " has no private key in PEM form without a password");
    }

    /**
     * Returns the first public key in the file, which may be part of a certificate or a key pair.
     *
     * @throws IOException if the file is unreadable or malformed, or has no public key
     */
    public static PublicKey publicKey(Path file) throws IOException {
        for (Object part : readObjects(file)) {
            SubjectPublicKeyInfo info =
                    switch (part) {
                        case SubjectPublicKeyInfo bare -> bare;
                        case X509CertificateHolder holder -> holder.getSubjectPublicKeyInfo();
                        case PEMKeyPair pair -> pair.getPublicKeyInfo();
                        default -> null;
                    };
            if (info != null) {
                try {
                    return new JcaPEMKeyConverter().getPublicKey(info);
                } catch (IOException malformed) {
                    throw new IOException(file + " has a key that cannot be used", malformed);
                }
            }
        }
        throw new IOException(file + " has no public key in PEM form");
    }

    /** Reads certificate revocation lists: any number in PEM, or one in DER. */
    static List<X509CRL> readCrls(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            List<X509CRL> lists = new ArrayList<>();
            for (CRL list : CertificateFactory.getInstance("X.509").generateCRLs(in)) {
                lists.add((X509CRL) list);
            }
            if (lists.isEmpty()) {
                throw new IOException(file + " has no certificate revocation list");
            }
            return List.copyOf(lists);
        } catch (CRLException | CertificateException malformed) {
            throw new IOException(file + " has no valid certificate revocation list", malformed);
        }
    }

    private static List<Object> readObjects(Path file) throws IOException {
        if (Files.size(file) > BYTES_MAX) {
            throw new IOException(file + " is too large for a PEM file: the limit is 16 MiB");
        }
        List<Object> parts = new ArrayList<>();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1);
                PEMParser parser = new PEMParser(reader)) {
            for (Object part = parser.readObject(); part != null; part = parser.readObject()) {
                parts.add(part);
            }
        } catch (IOException | IllegalArgumentException failure) {
            // A clause for PEMException would load it, and verify its jar, when this class links.
            if (failure instanceof PEMException || failure instanceof IllegalArgumentException) {
                throw new IOException(file + " is malformed: " + failure.getMessage(), failure);
            }
            throw failure;
        }
        return parts;
    }

    /**
     * Replaces {@code file} atomically with certificates, a key or a CRL. If {@code isPrivate},
     * only the owner can read it. Any other file keeps its owner, group and mode.
     */
    static void write(Path file, boolean isPrivate, Iterable<?> parts) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                // Write keys as PKCS #8, because some clients cannot read the older formats.
                pem.writeObject(
                        part instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : part);
            }
        }
        Path folder = file.toAbsolutePath().getParent();
        Path temporary =
                Files.createTempFile(
                        folder,
                        ".new",
                        ".pem",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(
                                        isPrivate ? "rw-------" : "rw-r--r--")));
        Files.writeString(temporary, text.toString());
        if (!isPrivate && Files.exists(file)) {
            copyAccess(Files.readAttributes(file, PosixFileAttributes.class), temporary);
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void copyAccess(PosixFileAttributes previous, Path file) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(
                        file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            view.setOwner(previous.owner());
            view.setGroup(previous.group());
            view.setPermissions(previous.permissions());
        } catch (FileSystemException notPermitted) {
            // With another owner or group, the old mode could lock the file's readers out.
        }
    }
}
