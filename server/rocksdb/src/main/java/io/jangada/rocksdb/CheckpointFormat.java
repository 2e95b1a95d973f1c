package io.jangada.rocksdb;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The headers of a checkpoint's bytes, as the module's DESIGN.md describes them. */
final class CheckpointFormat {

    static final int HEADER_BYTES = 12;
    static final int FILE_HEADER_BYTES = 40;

    private static final int MAGIC = 0x4a4e5244;
    private static final int VERSION = 1;
    private static final int NAME_BYTES = 32;

    /** The files of a RocksDB checkpoint. No such name can leave its directory. */
    private static final Pattern FILE_NAME =
            Pattern.compile("CURRENT|(MANIFEST|OPTIONS)-[0-9]{1,20}|[0-9]{1,20}\\.(sst|log)");

    record FileHeader(String name, long size) {}

    private CheckpointFormat() {}

    static byte[] encodeHeader(int files) {
        return ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(VERSION)
                .putInt(files)
                .array();
    }

    /** Returns the number of files. */
    static int decodeHeader(ByteBuffer header) {
        if (header.getInt() != MAGIC) {
            throw invalid("it is not a checkpoint of RocksDB");
        }
        int version = header.getInt();
        if (version != VERSION) {
            throw invalid("it has format " + version + ", but this release reads " + VERSION);
        }
        int files = header.getInt();
        if (files <= 0) {
            throw invalid("it has " + files + " files");
        }
        return files;
    }

    static byte[] encode(FileHeader file) {
        return ByteBuffer.allocate(FILE_HEADER_BYTES)
                .put(file.name().getBytes(StandardCharsets.US_ASCII))
                .putLong(NAME_BYTES, file.size())
                .array();
    }

    static FileHeader decodeFileHeader(ByteBuffer header) {
        byte[] padded = new byte[NAME_BYTES];
        header.get(padded);
        String name = new String(padded, StandardCharsets.US_ASCII).replaceAll("\0+$", "");
        long size = header.getLong();
        if (!FILE_NAME.matcher(name).matches()) {
            throw invalid("a file has a name that RocksDB does not use");
        }
        if (size < 0) {
            throw invalid(name + " has the size " + size);
        }
        return new FileHeader(name, size);
    }

    static IllegalArgumentException invalid(String why) {
        return new IllegalArgumentException("invalid checkpoint: " + why);
    }
}
