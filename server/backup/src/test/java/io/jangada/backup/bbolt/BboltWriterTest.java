package io.jangada.backup.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.backup.bbolt.BboltWriter.Bucket;
import io.jangada.backup.bbolt.BboltWriter.Entry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Reads back what the writer produces. {@code BackToEtcdTest} gives it to bbolt itself. */
final class BboltWriterTest {
    @TempDir private Path folder;

    private static Bucket bucket(String name, Iterable<Entry> entries) {
        return new Bucket(name, entries);
    }

    /** Entries whose keys begin with their number, so that some differ in a byte above 0x7f. */
    private static List<Entry> entries(int count, int keyBytes, int valueBytes) {
        Random random = new Random(count);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            entries.add(Entry.of(ByteBuffer.allocate(keyBytes).putInt(i).array(), value));
        }
        return entries;
    }

    private static byte[] contents(BboltWriter writer) {
        ByteBuffer file = ByteBuffer.allocate((int) writer.bytes());
        writer.forEach(file::put);
        assertThat(file.remaining()).isZero();
        return file.array();
    }

    private void assertReadsBack(List<Entry> entries) throws IOException {
        byte[] file =
                contents(
                        new BboltWriter(
                                List.of(bucket("z", entries), bucket("a", List.of())), () -> {}));
        List<String> buckets = new ArrayList<>();
        List<BboltReader.Entry> found = new ArrayList<>();
        try (BboltReader reader = BboltReader.open(Files.write(folder.resolve("db"), file))) {
            assertThat(reader.hasCorruptMetaPage()).isFalse();
            assertThat(reader.databaseBytes()).isEqualTo(file.length);
            reader.scan(buckets::add, (_, entry) -> found.add(entry));
        }
        assertThat(buckets).containsExactly("a", "z");
        assertThat(found.stream().map(each -> List.of(each.key(), each.value())))
                .isEqualTo(
                        entries.stream()
                                .map(each ->
                                        List.of(
                                                ByteBuffer.wrap(each.key()),
                                                ByteBuffer.wrap(each.value())))
                                .toList());
        assertEveryBranchHasTwoChildren(ByteBuffer.wrap(file).order(BboltFormat.BYTE_ORDER));
    }

    /** bbolt panics when it rebalances below a branch with one child. */
    private static void assertEveryBranchHasTwoChildren(ByteBuffer file) {
        for (int page = 0; page < file.limit() / BboltFormat.DEFAULT_PAGE_BYTES; page++) {
            int at = page * BboltFormat.DEFAULT_PAGE_BYTES;
            assertThat(file.getLong(at + BboltFormat.PAGE_ID_OFFSET)).isEqualTo(page);
            if (file.getShort(at + BboltFormat.PAGE_FLAGS_OFFSET) == BboltFormat.BRANCH_PAGE) {
                assertThat((int) file.getShort(at + BboltFormat.PAGE_COUNT_OFFSET))
                        .isGreaterThan(1);
            }
            page += file.getInt(at + BboltFormat.PAGE_OVERFLOW_OFFSET);
        }
    }

    /** Four keys fill a page, so these trees have up to four levels with every shape of edge. */
    @Test
    void writesTreesOfEverySize() throws IOException {
        for (int count = 0; count <= 140; count++) {
            assertReadsBack(entries(count, 1000, 0));
        }
    }

    /** A page with one 4-byte key has room for a value of 4060 bytes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4059, 4060, 4061, 100_000})
    void writesValuesAroundAndBeyondAPage(int valueBytes) throws IOException {
        assertReadsBack(entries(20, 4, valueBytes));
    }

    @Test
    void writesKeysThatExceedAPage() throws IOException {
        assertReadsBack(entries(20, BboltFormat.KEY_BYTES_MAX, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1400, 2100, 4100, 8200})
    void leavesAtMostAnEighthUnused(int valueBytes) {
        long used = 1000L * (BboltFormat.ELEMENT_BYTES + 4 + valueBytes);
        long bytes =
                new BboltWriter(List.of(bucket("b", entries(1000, 4, valueBytes))), () -> {})
                        .bytes();
        assertThat(bytes).isBetween(used, used * 8 / 7 + 16 * BboltFormat.DEFAULT_PAGE_BYTES);
    }

    @Test
    void readsEntriesOnlyAsTheFileIsConsumed() {
        List<Entry> all = entries(1000, 4, 1000);
        AtomicInteger read = new AtomicInteger();
        Iterable<Entry> counted =
                () ->
                        IntStream.range(0, all.size())
                                .mapToObj(i -> {
                                    read.set(i + 1);
                                    return all.get(i);
                                })
                                .iterator();
        var file = new BboltWriter(List.of(bucket("b", counted)), () -> {}).iterator();
        for (int bytes = 0; bytes < 100_000; ) {
            bytes += file.next().remaining();
        }
        assertThat(read.get()).isBetween(80, 110);
    }

    @Test
    void rejectsKeysThatAreEmptyRepeatedOrOutOfOrder() {
        List<Entry> two = entries(2, 4, 0);
        Entry empty = Entry.of(new byte[0], new byte[0]);
        for (List<Entry> wrong :
                List.of(List.of(empty), List.of(two.get(0), two.get(0)), two.reversed())) {
            assertThatThrownBy(() -> new BboltWriter(List.of(bucket("b", wrong)), () -> {}))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void noticesEntriesThatChangeAfterTheLayout() {
        List<Entry> entries = entries(100, 4, 1000);
        BboltWriter writer = new BboltWriter(List.of(bucket("b", entries)), () -> {});
        entries.subList(50, 100).clear();
        assertThatThrownBy(() -> writer.forEach(_ -> {})).hasMessageContaining("have changed");
    }
}
