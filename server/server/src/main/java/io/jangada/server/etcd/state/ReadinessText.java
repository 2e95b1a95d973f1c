package io.jangada.server.etcd.state;

import io.jangada.node.Readiness;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/** How health checks, the status, metrics and the console name a stage without progress. */
public final class ReadinessText {
    private ReadinessText() {}

    public static String nameOf(Readiness.Stage stage) {
        return stage.toString().toLowerCase(Locale.ROOT);
    }

    /** Returns null unless a stage makes no progress. */
    public static @Nullable String stageOf(Readiness state) {
        return state.stage().map(ReadinessText::nameOf).orElse(null);
    }

    /** Returns the reason, whose wording may change, and the stage in a form that does not. */
    public static String describe(Readiness state) {
        String stage = stageOf(state);
        return stage == null ? state.reason() : state.reason() + " (stage: " + stage + ")";
    }
}
