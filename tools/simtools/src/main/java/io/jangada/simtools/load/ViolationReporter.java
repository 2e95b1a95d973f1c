package io.jangada.simtools.load;

import io.jangada.sim.world.Cluster;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Passes violations and coverage to the run. Members start before the clients, so it buffers. */
public final class ViolationReporter {
    private final List<Consumer<Cluster<?>>> buffered = new ArrayList<>();
    private @Nullable Cluster<?> cluster;

    public void connect(Cluster<?> started) {
        cluster = started;
        buffered.forEach(this::send);
        buffered.clear();
    }

    private void send(Consumer<Cluster<?>> call) {
        if (cluster == null) {
            buffered.add(call);
        } else {
            call.accept(cluster);
        }
    }

    public void violation(String invariant, String sentence) {
        // An open span ends with a zero byte, which a terminal does not show.
        send(run -> run.report(invariant, sentence.replace("\0", "\\0")));
    }

    /** Reports a violation unless the values are equal. {@code what} is printed only then. */
    public void compare(
            String invariant, @Nullable Object actual, @Nullable Object model, Object... what) {
        if (!Objects.equals(actual, model)) {
            StringBuilder sentence = new StringBuilder();
            for (Object part : what) {
                sentence.append(part).append(' ');
            }
            violation(invariant, sentence + "is " + actual + ", but the model has " + model);
        }
    }

    public void count(ConsistencyCase reached) {
        send(run -> run.count(reached.label()));
    }

    public void count(DatabaseCase reached) {
        send(run -> run.count(reached.label()));
    }
}
