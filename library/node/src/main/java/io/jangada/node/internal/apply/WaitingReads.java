package io.jangada.node.internal.apply;

import io.jangada.node.internal.queue.PendingReads;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** The reads whose read index is not applied yet. The driver adds and expires them. */
final class WaitingReads {
    record Read(long readIndex, PendingReads.ReadBatch batch) {}

    private final List<Read> incoming = new ArrayList<>();
    private final PriorityQueue<Read> admitted =
            new PriorityQueue<>(Comparator.comparingLong(Read::readIndex));

    synchronized void add(long readIndex, PendingReads.ReadBatch batch) {
        incoming.add(new Read(readIndex, batch));
    }

    /** Starts a turn of the apply thread. Later reads wait for the next, so each turn ends. */
    synchronized void admit() {
        if (!incoming.isEmpty()) {
            admitted.addAll(incoming);
            incoming.clear();
        }
    }

    synchronized @Nullable Read pollReadable(long lastApplied) {
        Read next = admitted.peek();
        return next == null || next.readIndex() > lastApplied ? null : admitted.remove();
    }

    synchronized List<PendingReads.ReadBatch> removeExpired(long now) {
        List<PendingReads.ReadBatch> late = new ArrayList<>();
        for (Collection<Read> reads : List.of(incoming, admitted)) {
            reads.removeIf(read -> read.batch().deadline <= now && late.add(read.batch()));
        }
        return late;
    }
}
