package io.jangada.backup.archive.targets;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.CharMatcher;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/** The keys of {@code --backup-key-file}. The first one encrypts, and each one decrypts. */
public final class BackupKeys {
    /** Writes plaintext, and refuses to read an encrypted file. */
    public static final BackupKeys NONE = new BackupKeys(Path.of(""), List.of());

    private static final int FILE_BYTES_MAX = 64 << 10;

    private final Path file;
    private final List<BackupCipher> ciphers;

    private BackupKeys(Path file, List<BackupCipher> ciphers) {
        this.file = file;
        this.ciphers = List.copyOf(ciphers);
    }

    /**
     * @throws IOException if the file is unreadable or malformed; the message quotes none of it
     */
    public static BackupKeys read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw malformed(file + " is larger than " + FILE_BYTES_MAX + " bytes");
        }
        List<BackupCipher> ciphers = new ArrayList<>();
        // Keys are ASCII, so a byte order mark and the zero bytes of UTF-16 are not part of one.
        List<String> lines =
                CharMatcher.inRange('\u0001', '\u007f')
                        .retainFrom(new String(bytes, US_ASCII))
                        .lines()
                        .toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).split("#", 2)[0].strip();
            if (line.matches("[A-Za-z0-9+/]{43}=")) {
                ciphers.add(new BackupCipher(Base64.getDecoder().decode(line)));
            } else if (line.matches("\\p{XDigit}{64}")) {
                ciphers.add(new BackupCipher(HexFormat.of().parseHex(line)));
            } else if (!line.isEmpty()) {
                throw malformed("line " + (i + 1) + " of " + file + " is not a key");
            }
        }
        if (ciphers.isEmpty()) {
            throw malformed(file + " has no key");
        }
        return new BackupKeys(file, ciphers);
    }

    private static IOException malformed(String defect) {
        return new IOException(
                defect + "; a key is a line of 32 random bytes, from \"openssl rand -base64 32\"");
    }

    /** Names the key for new files, and reveals nothing of it. */
    public String describe() {
        BackupCipher cipher = primary();
        return cipher == null
                ? "not encrypted"
                : "encrypted with the key %016x".formatted(cipher.header().keyId());
    }

    /** The key for new files, or null if they stay unencrypted. */
    @Nullable BackupCipher primary() {
        return ciphers.isEmpty() ? null : ciphers.getFirst();
    }

    /** Whether {@code file} is a regular file that starts as an encrypted one does. */
    public static boolean isEncrypted(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return EncryptionHeader.hasMagicNumber(in.readNBytes(Long.BYTES));
        }
    }

    /**
     * Returns the plaintext of a file, whether it is encrypted or not. This method and the stream
     * throw a {@link DamagedFileException} for corrupt ciphertext, and never for a wrong key.
     *
     * @param stored is closed with the result, or at once on a failure
     * @param location names the file in messages
     */
    public InputStream decrypt(InputStream stored, String location) throws IOException {
        try {
            byte[] start = stored.readNBytes(EncryptionHeader.BYTES);
            if (EncryptionHeader.hasMagicNumber(start)) {
                return find(EncryptionHeader.decode(start), location).decrypt(stored);
            }
            var whole = new PushbackInputStream(stored, EncryptionHeader.BYTES);
            whole.unread(start);
            return whole;
        } catch (IOException | RuntimeException failed) {
            stored.close();
            throw failed;
        }
    }

    private BackupCipher find(EncryptionHeader header, String location) throws IOException {
        if (header.format() != EncryptionHeader.FORMAT) {
            throw new IOException(
                    "%s has encryption format %d; use the version of Jangada that wrote it"
                            .formatted(location, header.format()));
        }
        for (BackupCipher cipher : ciphers) {
            if (cipher.header().equals(header)) {
                return cipher;
            }
        }
        String remedy =
                ciphers.isEmpty()
                        ? "; give that key with --backup-key-file"
                        : ", which is not in --backup-key-file " + file;
        throw new MissingKeyException(
                "%s is encrypted with the key %016x%s".formatted(location, header.keyId(), remedy));
    }
}
