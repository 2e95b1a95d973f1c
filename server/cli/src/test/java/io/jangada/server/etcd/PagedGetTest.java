package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.range.GetCommand;
import io.jangada.cli.range.RangePages;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The command line reads a range in pages of bounded bytes. */
final class PagedGetTest {
    private static final int PAGE_BYTES = 20_000;
    private static final Operation.Get ALL = Operation.Get.of(Range.prefix("k"));

    @Test
    void readsLargeValuesAfterSmallOnes(@TempDir Path folder) throws Exception {
        try (TestMember member = TestMember.start(folder);
                Client client = member.client().build()) {
            for (int i = 0; i < 40; i++) {
                client.put(
                        "k%02d".formatted(i),
                        "v".repeat(i < 25 ? 1 : i == 33 ? 2 * PAGE_BYTES : PAGE_BYTES / 5));
            }
            assertOutputIsThatOfOneResponse(client);
            assertPagesAreBoundedAndOfOneRevision(client);
        }
    }

    private static void assertOutputIsThatOfOneResponse(Client client) {
        for (Operation.Get get :
                List.of(
                        ALL,
                        ALL.limit(35),
                        ALL.limit(40),
                        ALL.atRevision(38),
                        ALL.sorted(Operation.Sort.KEY, Operation.Order.DESCENDING),
                        ALL.sorted(Operation.Sort.VALUE, Operation.Order.NONE),
                        Operation.Get.of(Range.key("k33")))) {
            assertThat(client.getIfAtMost(get, PAGE_BYTES)).isEmpty();
            Result.Get whole = client.get(get);
            for (String format : List.of("simple", "json", "fields", "protobuf")) {
                assertThat(
                                output(
                                        format,
                                        printer ->
                                                new GetCommand(client, printer, PAGE_BYTES)
                                                        .run(get)))
                        .as("%s as %s", get, format)
                        .isEqualTo(output(format, printer -> printer.result(whole)));
            }
        }
    }

    private static void assertPagesAreBoundedAndOfOneRevision(Client client) {
        List<KeyValue> expected = client.get(ALL).kvs();
        List<KeyValue> read = new ArrayList<>();
        RangePages pages = new RangePages(client, ALL, PAGE_BYTES);
        while (pages.hasNext()) {
            List<KeyValue> page = pages.next().kvs();
            if (page.size() > 1) {
                assertThat(page.stream().mapToInt(pair -> pair.value().size()).sum())
                        .isLessThan(PAGE_BYTES);
            }
            read.addAll(page);
            client.delete("k39");
        }
        assertThat(read).isEqualTo(expected);
    }

    private static byte[] output(String format, Consumer<ResultPrinter> command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandConsole console = new CommandConsole(InputStream.nullInputStream(), out, out);
        command.accept(ResultPrinter.of(format, false, false, console));
        return out.toByteArray();
    }
}
