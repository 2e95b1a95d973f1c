package io.jangada.sim.testkit;

import io.jangada.node.session.ResultCodec;
import io.jangada.node.session.SessionLimits;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Supplier;

/**
 * The application's result codec. It encodes each result as soon as that exists and checks the
 * round trip, because a member would only count a failure. To a member it is the codec of {@link
 * CheckedResult}s.
 */
record CheckedCodec(ResultCodec<Object> codec, String machine)
        implements ResultCodec<CheckedResult> {

    /** Returns the result of the command at {@code index} with its encoding. */
    CheckedResult check(long index, Object result) {
        Observation value = new Observation(result);
        Supplier<String> what = () -> "the result " + value + " of the command at index " + index;
        Bytes summary = bytes("Summarizing ", what, () -> codec.summarize(result));
        if (summary.size() > SessionLimits.SUMMARY_BYTES_MAX) {
            throw new Defect(
                    Problem.BROKEN_CONTRACT,
                    "The result codec of " + machine,
                    "The summary of %s has %s bytes, but the limit is %s."
                            .formatted(
                                    what.get(), summary.size(), SessionLimits.SUMMARY_BYTES_MAX));
        }
        if (!guard("Calling isCacheable for ", what, () -> codec.isCacheable(result))) {
            return new CheckedResult(value, summary, null);
        }
        Bytes encoded = bytes("Encoding ", what, () -> codec.encode(result));
        Observation decoded =
                new Observation(guard("Decoding ", what, () -> codec.decode(encoded)));
        if (!value.matches(decoded)) {
            throw new Defect(
                    Problem.CODEC_ROUND_TRIP,
                    machine,
                    "The result of the command at index %s changes:\n    result:  %s\n    encoded: %s\n    decoded: %s"
                            .formatted(
                                    index,
                                    value.contrast(decoded),
                                    Printable.of(encoded),
                                    decoded.contrast(value)));
        }
        return new CheckedResult(value, summary, encoded);
    }

    private Bytes bytes(String verb, Supplier<String> what, Supplier<Bytes> code) {
        return guard(
                verb,
                what,
                () ->
                        Bytes.owned(
                                Objects.requireNonNull(code.get(), "it returned null").toArray()));
    }

    private <T extends @Nullable Object> T guard(
            String verb, Supplier<String> what, Supplier<T> code) {
        return Instance.guard(Problem.CODEC_THROWS, machine, () -> verb + what.get(), code);
    }

    @Override
    public boolean isCacheable(CheckedResult result) {
        return result.encoded() != null;
    }

    @Override
    public Bytes encode(CheckedResult result) {
        return Objects.requireNonNull(result.encoded());
    }

    @Override
    public Bytes summarize(CheckedResult result) {
        return result.summary();
    }

    @Override
    public CheckedResult decode(Bytes bytes) {
        return new CheckedResult(new Observation(codec.decode(bytes)), Bytes.EMPTY, bytes);
    }
}
