package io.jangada.simtools.load;

import io.jangada.database.DatabaseResultCodec;
import io.jangada.kv.Result;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks the clients' side of I15: a write has at most one effect, even across sessions, and every
 * response to its client agrees with that effect. Every write has a command of its own, by which
 * the ledger recognizes it when a state machine applies it.
 */
final class WriteLedger {
    private static final DatabaseResultCodec CODEC = DatabaseResultCodec.INSTANCE;

    /**
     * @param responseBytesBefore the size of all cacheable responses before this one
     */
    private record Effect(long index, Result result, boolean cacheable, long responseBytesBefore) {}

    /** One write of an application, with all its attempts. */
    final class Write {
        final Bytes command;
        private final int number = writes.size() + 1;
        private @Nullable Effect effect;

        /** The attempts that were sent and not refused for certain. */
        private int possibleAttempts;

        private boolean executionReported;
        private boolean reportedNotApplied;

        private Write(Bytes command) {
            this.command = command;
        }

        void onAttemptSent() {
            possibleAttempts++;
        }

        /** Records that a member has said that one attempt did not run the command. */
        void onAttemptWithoutEffect() {
            possibleAttempts--;
            checkEffectAllowed();
        }

        /** Records that the client has told its caller that the write changed nothing. */
        void onReportedNotApplied() {
            reportedNotApplied = true;
            checkEffectAllowed();
        }

        void onResponse(long index, Result result, boolean repeated) {
            if (effect == null || effect.index() != index || !effect.result().equals(result)) {
                reportOtherResponse(index, result);
            } else if (repeated) {
                onAttemptWithoutEffect();
            } else if (executionReported) {
                report("was reported as executed by two attempts");
            } else {
                executionReported = true;
            }
        }

        /** Checks "applied, response unavailable", and returns whether the response was cached. */
        boolean onSummary(long index, Bytes summary) {
            Result told = CODEC.decode(summary);
            if (effect == null || effect.index() != index || !summarizes(told, effect.result())) {
                reportOtherResponse(index, told);
                return false;
            }
            long newerBytes = responseBytes - effect.responseBytesBefore();
            if (effect.cacheable() && newerBytes <= SessionLimits.CACHE_BYTES_MAX) {
                report("lost its response although the cache had room");
            }
            onAttemptWithoutEffect();
            return effect.cacheable();
        }

        /** Checks "applied" from a member that has lost the result with a corrupt checkpoint. */
        void onResultLost(long index) {
            if (effect == null || effect.index() != index) {
                report("was reported as applied at entry %d, where it was not".formatted(index));
            } else {
                onAttemptWithoutEffect();
            }
        }

        private void reportOtherResponse(long index, Result told) {
            String truth =
                    effect == null
                            ? "was never applied"
                            : "was applied at " + describe(effect.index(), effect.result());
            report("was answered with a result of " + describe(index, told) + ", but " + truth);
        }

        private static String describe(long index, Result result) {
            return "entry %d (digest %x)".formatted(index, HistoryMapper.digest(result));
        }

        private void onApplied(long index, Result result) {
            if (effect == null) {
                int bytes = CODEC.encode(result).size();
                boolean cacheable = bytes <= SessionLimits.RESPONSE_BYTES_MAX;
                effect = new Effect(index, result, cacheable, responseBytes);
                responseBytes += cacheable ? bytes : 0;
                checkEffectAllowed();
            } else if (effect.index() != index) {
                report("was applied at entry %d and at entry %d".formatted(effect.index(), index));
            }
        }

        private void checkEffectAllowed() {
            if (effect == null) {
                return;
            }
            if (possibleAttempts == 0) {
                report("was applied at entry %d, but no attempt says so".formatted(effect.index()));
            } else if (reportedNotApplied && effect.result() instanceof Result.Answer) {
                report("was reported as not applied, but ran at entry " + effect.index());
            }
        }

        void report(String what) {
            reporter.violation("I15", "write " + number + " " + what);
        }
    }

    private final ViolationReporter reporter;
    private final Map<Bytes, Write> writes = new LinkedHashMap<>();
    private long responseBytes;

    WriteLedger(ViolationReporter reporter) {
        this.reporter = reporter;
    }

    Write begin(Bytes command) {
        Write write = new Write(command);
        if (writes.put(command, write) != null) {
            throw new IllegalArgumentException("two writes have the same command");
        }
        return write;
    }

    /** Called whenever a member's state machine has applied a command. */
    void onApplied(long index, Bytes command, Result result) {
        Write write = writes.get(command);
        if (write != null) {
            write.onApplied(index, result);
        }
    }

    /** A summary is the whole result, or else has its revision and the branch taken. */
    private static boolean summarizes(Result summary, Result result) {
        return summary.equals(result)
                || (summary instanceof Result.TxnResult told
                        && result instanceof Result.Answer answer
                        && told.revision() == answer.revision()
                        && told.succeeded()
                                == (!(answer instanceof Result.TxnResult txn) || txn.succeeded()));
    }
}
