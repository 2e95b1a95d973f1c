package io.jangada.tls.internal;

import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;

/** Writes PEM files. Like {@link Authority}, it needs Bouncy Castle, which is optional. */
public final class PemWriter {
    private PemWriter() {}

    /**
     * Replaces {@code file} atomically with certificates, a key or a CRL. If {@code isPrivate},
     * only the owner can read it. Any other file keeps its owner, group and mode.
     */
    public static void write(Path file, boolean isPrivate, Iterable<?> parts) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter pem = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                // Write keys as PKCS #8, because some clients cannot read the older formats.
                pem.writeObject(
                        part instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : part);
            }
        }
        try {
            replace(file, isPrivate, text.toString());
        } catch (IOException failed) {
            throw new IOException(file + " cannot be written: " + Pem.reason(failed), failed);
        }
    }

    private static void replace(Path file, boolean isPrivate, String text) throws IOException {
        Path temporary =
                Files.createTempFile(
                        file.toAbsolutePath().getParent(),
                        ".new",
                        ".pem",
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(
                                        isPrivate ? "rw-------" : "rw-r--r--")));
        try {
            Files.writeString(temporary, text);
            if (!isPrivate && Files.exists(file)) {
                copyAccess(Files.readAttributes(file, PosixFileAttributes.class), temporary);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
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
