package io.jangada.server.config;

import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the small files that an operator writes. */
public final class TextFile {
    /** The limit of a file with a password, a token or a secret. */
    public static final int SECRET_BYTES_MAX = 64 << 10;

    private TextFile() {}

    /** Reads UTF-8, or the encoding that a byte order mark selects. */
    public static String read(Path file, int bytesMax) throws IOException {
        try (Reader reader = new UnicodeReader(new ByteArrayInputStream(bytes(file, bytesMax)))) {
            return reader.readAllAsString();
        } catch (CharacterCodingException _) {
            throw new IOException("its encoding is neither UTF-8 nor UTF-16; save it as UTF-8");
        }
    }

    static byte[] bytes(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax) {
                throw new IOException("it is larger than " + bytesMax + " bytes");
            }
            return bytes;
        }
    }
}
