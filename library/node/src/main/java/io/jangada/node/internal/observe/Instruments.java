package io.jangada.node.internal.observe;

import io.jangada.raft.internal.Probes;

/** Hooks that observe a member without affecting it: coverage counters and a step observer. */
public record Instruments(Probes probes, Observer observer) {
    /** No instrumentation. */
    public static final Instruments NONE = new Instruments(Probes.NONE, Observer.NONE);
}
