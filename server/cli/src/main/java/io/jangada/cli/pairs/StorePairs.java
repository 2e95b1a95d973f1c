package io.jangada.cli.pairs;

import io.jangada.cli.range.RangePages;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/** Reads ranges of the cluster at one revision, a page at a time. */
public final class StorePairs implements PairSource {
    private final Queue<RangePages> unread = new ArrayDeque<>();
    private final String ifCompacted;
    private Iterator<KeyValue> page = Collections.emptyIterator();

    /**
     * Reads the first page, so that a compacted revision fails before any output.
     *
     * @param ranges disjoint and in key order
     * @param ifCompacted the error message if the revision is compacted before the last page
     */
    public StorePairs(Client client, List<Range> ranges, long revision, String ifCompacted) {
        for (Range range : ranges) {
            unread.add(new RangePages(client, Operation.Get.of(range).atRevision(revision)));
        }
        this.ifCompacted = ifCompacted;
        readPage();
    }

    /** Returns the cluster's current header, with the permission to read {@code range} alone. */
    public static Result.Header header(Client client, Range range) {
        return client.get(Operation.Get.of(Range.key(range.key())).countingOnly()).header();
    }

    /** Returns {@code revision}, or the current one for 0. */
    public static long resolve(String name, long revision, Result.Header cluster) {
        if (revision > cluster.revision()) {
            throw new CommandException(
                    "%s %d is in the future; the cluster is at revision %d"
                            .formatted(name, revision, cluster.revision()));
        }
        return revision == 0 ? cluster.revision() : revision;
    }

    @Override
    public @Nullable KeyValue next() throws InterruptedException {
        while (!page.hasNext() && !unread.isEmpty()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            readPage();
        }
        return page.hasNext() ? page.next() : null;
    }

    private void readPage() {
        try {
            page = unread.element().next().kvs().iterator();
        } catch (CallException failure) {
            boolean compacted = String.valueOf(failure.getMessage()).endsWith("has been compacted");
            throw compacted ? new CommandException(ifCompacted) : failure;
        }
        if (!unread.element().hasNext()) {
            unread.remove();
        }
    }
}
