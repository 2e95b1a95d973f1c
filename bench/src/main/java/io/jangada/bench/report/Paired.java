package io.jangada.bench.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Results of Jangada and of its peer, paired by position. */
public record Paired<T>(List<T> ours, List<T> theirs) {
    /** Takes one measurement of a product. */
    public interface Measurement<S, T> {
        T take(S subject) throws IOException, InterruptedException;
    }

    public static <T> Paired<T> of(T ours, T theirs) {
        return new Paired<>(List.of(ours), List.of(theirs));
    }

    /**
     * Takes {@code pairs} measurements of each product in the order A B B A, so that drift affects
     * both alike.
     */
    public static <S, T> Paired<T> measure(
            int pairs, S ours, S theirs, Measurement<S, T> measurement)
            throws IOException, InterruptedException {
        Paired<T> results = new Paired<>(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < pairs; i++) {
            if (i % 2 == 0) {
                results.ours.add(measurement.take(ours));
                results.theirs.add(measurement.take(theirs));
            } else {
                results.theirs.add(measurement.take(theirs));
                results.ours.add(measurement.take(ours));
            }
        }
        return results;
    }

    public <R> Paired<R> map(Function<T, R> part) {
        return new Paired<>(ours.stream().map(part).toList(), theirs.stream().map(part).toList());
    }
}
