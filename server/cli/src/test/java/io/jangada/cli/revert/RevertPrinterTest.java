package io.jangada.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandParser;
import io.jangada.cli.pairs.PairText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.LineBuffer;
import io.jangada.client.KeyValue;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;

/** Tests which fields the JSON lines of {@code revert} have. */
final class RevertPrinterTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @Test
    void keepsEmptyValuesAndOmitsAbsentLeases() {
        var out = new ByteArrayOutputStream();
        var lines = new LineBuffer(new CommandConsole(InputStream.nullInputStream(), out, out));
        var flags = CommandParser.parse(List.of("revert", "--all-keys", "--to-revision=1"));
        var printer = new RevertPrinter(lines, RevertOptions.of(flags), new PairText(false), true);
        KeyWrite leased = new KeyWrite(KEY, 2, KEY, 7);

        printer.change(null, new KeyWrite(KEY, 0, ByteString.EMPTY, 0), 9);
        printer.change(new KeyValue(KEY, ByteString.EMPTY, 2, 2, 1, 8), leased, 0);
        printer.change(new KeyValue(KEY, KEY, 2, 2, 1, 0), new KeyWrite(KEY, 2, null, 0), 0);
        printer.skipped(leased, RevertPrinter.SkipReason.LEASE_GONE);
        printer.detached(leased);
        lines.flush();

        assertThat(out.toString(UTF_8))
                .isEqualTo(
                        """
                        {"type":"create","key":"aw==","value":"","detached_lease":9}
                        {"type":"update","key":"aw==","value":"aw==","lease":7,"prev_value":"","prev_lease":8}
                        {"type":"delete","key":"aw==","prev_value":"aw=="}
                        {"type":"skip","key":"aw==","reason":"lease_gone","lease":7}
                        {"type":"detach","key":"aw==","detached_lease":7}
                        """);
    }
}
