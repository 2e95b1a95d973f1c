package io.jangada.node.internal.advice;

import io.jangada.node.boot.BootGuard;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Reaches the {@link Wording} in a {@link BootGuard}, whose public API cannot mention it. The guard
 * carries it because the node, the transport and the host all have that one object.
 */
public final class GuardWording {
    private static volatile @Nullable Function<BootGuard, AtomicReference<Wording>> field;

    private GuardWording() {}

    /** Called when {@link BootGuard} is initialized. */
    public static void install(Function<BootGuard, AtomicReference<Wording>> access) {
        field = access;
    }

    public static Wording of(@Nullable BootGuard guard) {
        return guard == null
                ? ServerWording.INSTANCE
                : Objects.requireNonNull(Objects.requireNonNull(field).apply(guard).get());
    }

    public static void set(BootGuard guard, Wording wording) {
        Objects.requireNonNull(field).apply(guard).set(wording);
    }
}
