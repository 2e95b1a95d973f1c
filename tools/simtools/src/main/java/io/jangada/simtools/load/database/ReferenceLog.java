package io.jangada.simtools.load.database;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Put;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.store.ResultBudget;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.ViolationReporter;
import io.jangada.simtools.model.DatabaseModel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The model's state after every log index, and the fate of every proposal. The first member to
 * apply an index advances the model. Each log entry starts with the number of its proposal, so that
 * equal commands can be told apart.
 */
final class ReferenceLog {
    /** One proposal, which a client submits once. */
    static final class Entry {
        private final int number;
        private final ModelProposal proposal;
        private final ResultLimit limit;

        /** The log index, or 0 while no member has applied the proposal. */
        private long index;

        private @Nullable Result expected;
        private @Nullable Reason refusal;
        private @Nullable Result built;

        private Entry(int number, ModelProposal proposal, ResultLimit limit) {
            this.limit = limit;
            this.number = number;
            this.proposal = proposal;
        }

        Bytes encode() {
            Bytes command = proposal.encode();
            ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + command.size()).putInt(number);
            command.writeTo(entry);
            return Bytes.owned(entry.array());
        }

        /** Whether this is a write that reads stored values for its response alone. */
        boolean onlyReturnsValues() {
            return proposal instanceof ModelProposal.OfStore write
                    && ((write.command() instanceof Put put && put.prevKv() && !put.ignoreValue())
                            || (write.command() instanceof DeleteRange delete && delete.prevKv()));
        }

        ResultLimit limit() {
            return limit;
        }

        /** The model's result, once a member has applied the proposal. */
        @Nullable Result expected() {
            return expected;
        }

        @Override
        public String toString() {
            return "proposal %d, %s,".formatted(number, proposal);
        }
    }

    private final ViolationReporter reporter;
    private final List<Entry> entries = new ArrayList<>();
    private final TreeMap<Long, DatabaseModel> models = new TreeMap<>();
    private Consumer<ModelProposal> onSuccess = proposal -> {};
    private long observedIndex;

    ReferenceLog(ViolationReporter reporter) {
        this.reporter = reporter;
        models.put(0L, new DatabaseModel());
    }

    /** {@code listener} receives each proposal that the model accepts, when it is first applied. */
    void onSuccess(Consumer<ModelProposal> listener) {
        onSuccess = listener;
    }

    Entry register(ModelProposal proposal, ResultLimit limit) {
        entries.add(new Entry(entries.size(), proposal, limit));
        return entries.getLast();
    }

    /** The part of a log entry that the database applies. */
    static Bytes command(Bytes logEntry) {
        return logEntry.slice(Integer.BYTES, logEntry.size());
    }

    DatabaseModel latest() {
        return at(Long.MAX_VALUE);
    }

    DatabaseModel at(long index) {
        return Objects.requireNonNull(models.floorEntry(index)).getValue();
    }

    /** The highest index that a client has seen. A linearizable read must not see less. */
    long observedIndex() {
        return observedIndex;
    }

    void observe(long index) {
        observedIndex = Math.max(observedIndex, Objects.requireNonNull(models.floorKey(index)));
    }

    /** Records that a member applies {@code logEntry} at {@code index}. */
    Entry apply(long index, Bytes logEntry) {
        Entry entry = entries.get(logEntry.slice(0, Integer.BYTES).buffer().getInt());
        if (entry.index == 0 && index > models.lastKey()) {
            DatabaseModel before = latest();
            DatabaseModel.Step step = entry.proposal.applyTo(before);
            models.put(index, step.next());
            entry.index = index;
            entry.expected = step.result();
            ResultCoverage.count(reporter, entry.proposal, before, step);
            if (!(step.result() instanceof Refusal)) {
                onSuccess.accept(entry.proposal);
            }
            checkRefusal(entry);
        }
        reporter.compare("I12", index, entry.index, "the index of", entry);
        return entry;
    }

    /** Checks the result that a member built for {@code entry} within {@code budget}. */
    void built(Entry entry, Result result, ResultBudget budget) {
        if (entry.built != null) {
            reporter.violation("I22", "the result of " + entry + " is built more than once");
        }
        entry.built = result;
        if (entry.expected != null) {
            entry.limit.check(reporter, entry, result, budget, entry.expected);
        }
    }

    /** Checks the answer that the client received for {@code entry}. */
    void answer(Entry entry, Outcome<Result> outcome) {
        switch (outcome) {
            case Outcome.Applied<Result>(long index, Result result) -> {
                reporter.compare("I17", index, entry.index, "the acknowledged index of", entry);
                reporter.compare("I17", result, entry.built, "the response to", entry);
                observe(index);
            }
            case Outcome.Refused<Result>(Reason reason) -> {
                entry.refusal = reason;
                if (meansNotApplied(reason)) {
                    reporter.count(DatabaseCase.PROPOSAL_REFUSED_AS_NOT_APPLIED);
                }
                checkRefusal(entry);
            }
        }
    }

    /** The refusal and the application can happen in either order, so both call this. */
    private void checkRefusal(Entry entry) {
        if (entry.refusal == null || entry.index == 0) {
            return;
        }
        if (meansNotApplied(entry.refusal)) {
            reporter.violation(
                    "I17",
                    "%s was refused with %s, which means not applied, but is applied at index %d"
                            .formatted(entry, entry.refusal, entry.index));
        } else {
            reporter.count(DatabaseCase.PROPOSAL_APPLIED_DESPITE_TIMEOUT);
        }
    }

    private static boolean meansNotApplied(Reason reason) {
        return switch (reason) {
            case BUSY, BEHIND, NO_LEADER, NO_SPACE, TOO_LARGE -> true;
            case TIMED_OUT, STOPPED -> false;
        };
    }
}
