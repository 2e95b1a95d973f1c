package io.jangada.cli.pairs;

import io.jangada.cli.range.RangePages;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;

/** Reads a range of the cluster at one revision, a page at a time. */
public final class StorePairs implements PairSource {
    private final RangePages pages;
    private final String ifCompacted;
    private Iterator<KeyValue> page = Collections.emptyIterator();

    /**
     * @param ifCompacted the error message if the revision is compacted before the last page
     */
    public StorePairs(Client client, Range range, long revision, String ifCompacted) {
        this.pages = new RangePages(client, Operation.Get.of(range).atRevision(revision));
        this.ifCompacted = ifCompacted;
    }

    public static boolean isCompacted(CallException failure) {
        return String.valueOf(failure.getMessage()).endsWith("has been compacted");
    }

    @Override
    public @Nullable KeyValue next() throws InterruptedException {
        if (!page.hasNext() && pages.hasNext()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            readPage();
        }
        return page.hasNext() ? page.next() : null;
    }

    private void readPage() {
        try {
            page = pages.next().kvs().iterator();
        } catch (CallException failure) {
            if (isCompacted(failure)) {
                throw new CommandException(ifCompacted);
            }
            throw failure;
        }
    }
}
