package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.auth.Permission;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the constants and enum numbers in {@code kv/DESIGN.md} against the code. */
final class StoreDesignPageTest {
    @Test
    void documentedConstantsMatchCode() throws IOException {
        assertThat(rowsUnder("| constant | value |"))
                .containsExactly(
                        row(
                                "bytes counted per version",
                                bytesAfter(Put.of(Key.of("k"), Value.EMPTY)) - 1),
                        row("bytes counted per lease", bytesAfter(new LeaseGrant(1, 1))),
                        row("maximum transaction depth", RequestValidator.DEPTH_MAX),
                        row("maximum lease TTL in seconds", RequestValidator.TTL_MAX));
    }

    @Test
    void documentedEnumNumbersMatchCode() throws IOException {
        Permission.Type[] types = Permission.Type.values();
        assertThat(rowsUnder("| enum | numbers |"))
                .containsExactly(
                        row(
                                "sort order",
                                numbered(Range.Order.values().length, n -> sort(n, 0).order())),
                        row(
                                "sort target",
                                numbered(Range.Target.values().length, n -> sort(0, n).target())),
                        row("permission type", numbered(types.length, n -> types[n])));
    }

    private static long bytesAfter(Command command) {
        Store store = Store.inMemory();
        Result _ = store.apply(command, Long.MAX_VALUE);
        return store.bytes();
    }

    private static Range.Sort sort(int order, int target) {
        return Objects.requireNonNull(Range.Sort.of(order, target));
    }

    private static String numbered(int count, IntFunction<Object> decode) {
        return IntStream.range(0, count)
                .mapToObj(n -> n + " " + decode.apply(n))
                .collect(Collectors.joining(", "));
    }

    private static String row(String name, Object value) {
        return "| " + name + " | " + value + " |";
    }

    private static List<String> rowsUnder(String header) throws IOException {
        return Files.readAllLines(Path.of("DESIGN.md")).stream()
                .dropWhile(line -> !line.equals(header))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .toList();
    }
}
