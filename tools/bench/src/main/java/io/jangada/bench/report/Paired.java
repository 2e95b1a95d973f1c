package io.jangada.bench.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Results of Jangada and of its peer, paired by position. There is at least one pair. */
public record Paired<T>(List<T> ours, List<T> theirs) {
    public Paired {
        if (ours.isEmpty() || ours.size() != theirs.size()) {
            throw new IllegalArgumentException(
                    "both products need the same, positive number of measurements, got %s and %s"
                            .formatted(ours.size(), theirs.size()));
        }
        ours = List.copyOf(ours);
        theirs = List.copyOf(theirs);
    }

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
        List<T> ourResults = new ArrayList<>();
        List<T> theirResults = new ArrayList<>();
        for (int i = 0; i < pairs; i++) {
            if (i % 2 == 0) {
                ourResults.add(measurement.take(ours));
                theirResults.add(measurement.take(theirs));
            } else {
                theirResults.add(measurement.take(theirs));
                ourResults.add(measurement.take(ours));
            }
        }
        return new Paired<>(ourResults, theirResults);
    }

    /** Returns ours, and then theirs. */
    public List<T> all() {
        return Stream.concat(ours.stream(), theirs.stream()).toList();
    }

    public <R> Paired<R> map(Function<T, R> part) {
        return new Paired<>(ours.stream().map(part).toList(), theirs.stream().map(part).toList());
    }

    /** Returns ours divided by theirs for each pair, in ascending order. */
    double[] ratios(ToDoubleFunction<T> figure) {
        return IntStream.range(0, ours.size())
                .mapToDouble(i ->
                        figure.applyAsDouble(ours.get(i)) / figure.applyAsDouble(theirs.get(i)))
                .sorted()
                .toArray();
    }
}
