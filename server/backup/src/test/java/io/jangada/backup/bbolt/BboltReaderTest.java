package io.jangada.backup.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads a file that etcd 3.6.14 wrote, whole and damaged. Its root is page 11. The bucket "key" is
 * branch page 6, whose first children are leaves 5 and 8 and whose last is leaf 14 with 4 overflow
 * pages.
 */
final class BboltReaderTest {
    private static final Path SAMPLE = Path.of("src/test/resources/etcd/etcd-3.6.14.db");
    private static final int PAGE = 4096;

    @TempDir private Path folder;

    private final ByteBuffer bytes =
            ByteBuffer.wrap(Files.readAllBytes(SAMPLE)).order(BboltFormat.BYTE_ORDER);

    BboltReaderTest() throws IOException {}

    private static Map<String, Integer> countRecords(Path file) throws IOException {
        Map<String, Integer> counts = new LinkedHashMap<>();
        try (BboltReader reader = BboltReader.open(file)) {
            reader.scan(
                    _ -> true,
                    (bucket, entry) -> {
                        assertThat(reader.read(entry.valueOffset(), entry.value().limit()))
                                .isEqualTo(entry.value());
                        counts.merge(bucket, 1, Integer::sum);
                    });
        }
        return counts;
    }

    private Path write(byte[] contents) throws IOException {
        return Files.write(folder.resolve("db"), contents);
    }

    private void assertRefused(byte[] contents, long offset, String what) throws IOException {
        Path file = write(contents);
        assertThatThrownBy(() -> countRecords(file))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageStartingWith(file + " at " + offset + ": " + what);
    }

    private void setMeta(int page, int field, long value) {
        ByteBuffer meta = bytes.slice(page * PAGE, PAGE).order(BboltFormat.BYTE_ORDER);
        meta.putLong(field, value);
        meta.putLong(BboltFormat.META_CHECKSUM_OFFSET, BboltFormat.metaChecksum(meta));
    }

    /** etcdctl 3.4 counts 219 records in the file. */
    @Test
    void readsInlineBucketsBranchesAndOverflowPages() throws IOException {
        Map<String, Integer> counts = countRecords(SAMPLE);
        assertThat(counts).containsEntry("lease", 2).containsEntry("key", 203);
        assertThat(counts.values().stream().mapToInt(count -> count).sum()).isEqualTo(219);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # page | offset in it | size | new value | offset of the error in the page | error
                    6  | 24 | 8 | 6     | 24 | page 6 is referenced twice
                    6  | 40 | 8 | 5     | 40 | page 5 is referenced twice
                    6  | 24 | 8 | 11    | 24 | page 11 is referenced twice
                    6  | 24 | 8 | 1     | 24 | page 1 is not among the data pages, 2 to 18
                    6  | 24 | 8 | 19    | 24 | page 19 is not among the data pages, 2 to 18
                    6  | 10 | 2 | 0     | 0  | a page has an invalid element count, 0
                    6  | 10 | 2 | 7     | 16 | an element's position does not match
                    5  | 10 | 2 | 0     | 0  | a page has an invalid element count, 0
                    5  | 10 | 2 | 12    | 16 | an element's position does not match
                    5  | 10 | 2 | 65535 | 0  | a page has an invalid element count, 65535
                    5  | 0  | 8 | 7     | 0  | page 5 has the header of page 7
                    5  | 8  | 2 | 16    | 0  | expected a branch or leaf page, found type 0x10
                    5  | 24 | 4 | 0     | 16 | an element has an invalid key size or value size
                    5  | 28 | 4 | -1    | 16 | an element has an invalid key size or value size
                    5  | 28 | 4 | 4096  | 16 | an element has an invalid key size or value size
                    5  | 16 | 4 | 1     | 224 | a bucket is nested in another
                    11 | 16 | 4 | 0     | 176 | a record is outside any bucket
                    14 | 12 | 4 | 5     | 0  | page 14 overflows the end of the database
                    14 | 12 | 4 | -1    | 0  | page 14 overflows the end of the database
                    """)
    void refusesDamagedPageWithItsOffset(
            int page, int at, int size, long value, int errorAt, String what) throws IOException {
        for (int i = 0; i < size; i++) {
            bytes.put(page * PAGE + at + i, (byte) (value >> (Byte.SIZE * i)));
        }
        assertRefused(bytes.array(), page * PAGE + errorAt, what);
    }

    /** The root is a leaf with one bucket of zeros, and overflows to the end of a sparse file. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # key size | value size | offset of the error in the page | error
                    32769 | 16        | 16 | an element has an invalid key size or value size
                    1     | 268435457 | 16 | a value has 268435457 bytes, and the limit is 268435456
                    1     | 31        | 33 | a bucket's header is corrupt
                    """)
    void refusesInvalidSizeThatFitsItsPage(int keyBytes, int valueBytes, int errorAt, String what)
            throws IOException {
        int overflow = (keyBytes + valueBytes) / PAGE + 1;
        int pages = 3 + overflow;
        setMeta(0, BboltFormat.META_ROOT_OFFSET, 2);
        setMeta(0, BboltFormat.META_PAGE_COUNT_OFFSET, pages);
        bytes.position(2 * PAGE).putLong(2).putShort(BboltFormat.LEAF_PAGE);
        bytes.putShort((short) 1).putInt(overflow);
        bytes.putInt(BboltFormat.BUCKET_ELEMENT).putInt(16).putInt(keyBytes).putInt(valueBytes);
        Path file = write(Arrays.copyOf(bytes.array(), bytes.position()));
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength((long) pages * PAGE);
        }
        assertThatThrownBy(() -> countRecords(file))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageStartingWith(file + " at " + (2 * PAGE + errorAt) + ": " + what);
    }

    @Test
    void refusesLeavesInTheWrongOrder() throws IOException {
        bytes.putLong(6 * PAGE + 24, 8).putLong(6 * PAGE + 40, 5);
        assertRefused(bytes.array(), 5 * PAGE + 224, "keys are out of order");
    }

    @Test
    void refusesChainOfBranchesBeyondTheDepthLimit() throws IOException {
        int pages = 2 + BboltScan.DEPTH_MAX + 1;
        setMeta(0, BboltFormat.META_ROOT_OFFSET, 2);
        setMeta(0, BboltFormat.META_PAGE_COUNT_OFFSET, pages);
        ByteBuffer chain = ByteBuffer.allocate(pages * PAGE).order(BboltFormat.BYTE_ORDER);
        chain.put(bytes.array(), 0, 2 * PAGE);
        for (int id = 2; id < pages; id++) {
            chain.position(id * PAGE).putLong(id).putShort(BboltFormat.BRANCH_PAGE);
            chain.putShort((short) 1).putInt(0).putInt(16).putInt(1).putLong(id + 1);
        }
        assertRefused(chain.array(), (pages - 1L) * PAGE, "a tree has more than 64 levels");
    }

    @ParameterizedTest
    @CsvSource({"20, 20 bytes", "100, 100 of 77824", "40960, 40960 of 77824", "77823, 77823 of"})
    void refusesTruncatedFile(int length, String size) throws IOException {
        assertRefused(
                Arrays.copyOf(bytes.array(), length), length, "the file is truncated to " + size);
    }

    @Test
    void takesTheValidMetaPageWithTheHigherTransaction() throws IOException {
        setMeta(1, BboltFormat.META_ROOT_OFFSET, 99);
        assertThat(countRecords(write(bytes.array()))).isEqualTo(countRecords(SAMPLE));

        setMeta(1, BboltFormat.META_TRANSACTION_OFFSET, 28);
        assertRefused(bytes.array(), PAGE + BboltFormat.META_ROOT_OFFSET, "page 99 is not among");
    }

    @Test
    void needsOneValidMetaPage() throws IOException {
        Arrays.fill(bytes.array(), 0, PAGE, (byte) 0);
        Path file = write(bytes.array());
        assertThat(BboltReader.isBbolt(file)).isTrue();
        assertThat(countRecords(file)).isEqualTo(countRecords(SAMPLE));

        bytes.put(PAGE + BboltFormat.META_ROOT_OFFSET, (byte) 10);
        assertRefused(bytes.array(), 0, "both meta pages are corrupt");
    }

    @Test
    void refusesPageCountThatOverflows() throws IOException {
        setMeta(0, BboltFormat.META_PAGE_COUNT_OFFSET, 1L << 52);
        assertRefused(bytes.array(), 0, "the meta page gives an invalid page count");
    }

    @Test
    void noticesTransactionOfAnotherWriter() throws IOException {
        try (BboltReader reader = BboltReader.open(write(bytes.array()))) {
            assertThat(reader.hasChanged()).isFalse();
            setMeta(1, BboltFormat.META_TRANSACTION_OFFSET, 28);
            write(bytes.array());
            assertThat(reader.hasChanged()).isTrue();
        }
    }
}
