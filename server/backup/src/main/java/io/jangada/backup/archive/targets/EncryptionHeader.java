package io.jangada.backup.archive.targets;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The start of an encrypted file. Its checksum tells a damaged key ID from that of an unknown key.
 *
 * @param keyId the first bytes of the key's SHA-256
 */
record EncryptionHeader(int format, long keyId) {
    static final int BYTES = 24;
    static final int FORMAT = 1;

    /** "jangadaX" in ASCII. */
    private static final long MAGIC = 0x6a616e6761646158L;

    static boolean hasMagicNumber(byte[] start) {
        return start.length >= Long.BYTES && ByteBuffer.wrap(start).getLong() == MAGIC;
    }

    static EncryptionHeader decode(byte[] start) throws DamagedFileException {
        ByteBuffer fields = ByteBuffer.wrap(Arrays.copyOfRange(start, Long.BYTES, BYTES));
        EncryptionHeader header = new EncryptionHeader(fields.getInt(), fields.getLong());
        if (!Arrays.equals(header.encode(), start)) {
            throw new DamagedFileException("its encryption header is corrupt");
        }
        return header;
    }

    byte[] encode() {
        byte[] bytes = new byte[BYTES];
        ByteBuffer fields = ByteBuffer.wrap(bytes).putLong(MAGIC).putInt(format).putLong(keyId);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, fields.position());
        fields.putInt((int) crc.getValue());
        return bytes;
    }
}
