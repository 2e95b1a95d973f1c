package io.jangada.cli.range;

import io.jangada.cli.output.ResultPrinter;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Result;

/**
 * Runs {@code get}. It reads a result above {@code responseBytesMax} in pages, if its order allows.
 */
public record GetCommand(Client client, ResultPrinter printer, int responseBytesMax) {

    public void run(Operation.Get get) {
        if (RangePages.supports(get)) {
            client.getIfAtMost(get, responseBytesMax)
                    .ifPresentOrElse(printer::result, () -> printPages(get));
        } else {
            printer.result(client.get(get));
        }
    }

    private void printPages(Operation.Get get) {
        RangePages pages = new RangePages(client, get, responseBytesMax);
        Result.Get page = pages.next();
        long count = page.count(); // Later pages count only the rest of the range.
        printer.rangeStart(page.header(), page.kvs());
        while (pages.hasNext()) {
            page = pages.next();
            printer.rangePage(page.kvs());
        }
        printer.rangeEnd(page.more(), count);
    }
}
