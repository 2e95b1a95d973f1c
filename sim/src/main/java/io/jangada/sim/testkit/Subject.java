package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.StateMachine;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The state machine under test: its factory, its invariants and the view of its state. */
final class Subject {
    /** {@code label} is a phrase such as {@code invariant "balanced"}. */
    record Invariant(String label, Predicate<Object> holds) {}

    private static final int REMEMBERED_MAX = 16;

    final List<Invariant> invariants;
    final Function<Object, @Nullable Object> view;
    private final Supplier<? extends @Nullable StateMachine<?>> factory;
    private final ArrayDeque<Object> recent = new ArrayDeque<>();
    private String name = "StateMachine";

    Subject(
            Supplier<? extends @Nullable StateMachine<?>> factory,
            List<Invariant> invariants,
            Function<Object, @Nullable Object> view) {
        this.factory = factory;
        this.invariants = invariants;
        this.view = view;
    }

    /** Returns the name of the state machine's class, once an instance exists. */
    String name() {
        return name;
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Results only go to their own codec.
    Instance newInstance() {
        StateMachine<?> machine =
                Instance.guard(Problem.TEST_THROWS, "factory", () -> "It", factory::get);
        if (machine == null) {
            throw new Defect(Problem.BAD_TEST, "factory", "It returned null.");
        }
        name = nameOf(machine.getClass());
        if (machine instanceof DurableStateMachine) {
            throw new Defect(
                    Problem.DURABLE_MACHINE,
                    name,
                    "The simulation has no disk for it, and would never call open, commit or"
                            + " flush.");
        }
        if (recent.stream().anyMatch(other -> other == machine) && hasFields(machine.getClass())) {
            throw new Defect(Problem.SAME_INSTANCE, name, "Two calls returned the same object.");
        }
        recent.addLast(machine);
        if (recent.size() > REMEMBERED_MAX) {
            recent.removeFirst();
        }
        return new Instance(this, (StateMachine<Object>) machine);
    }

    private static String nameOf(Class<?> type) {
        Class<?> named = type.isAnonymousClass() || type.isHidden() ? type.getSuperclass() : type;
        return named == null || named == Object.class ? "StateMachine" : named.getSimpleName();
    }

    /** A lambda that captures nothing has no state, and the JVM creates only one of it. */
    private static boolean hasFields(@Nullable Class<?> type) {
        return type != null
                && (List.of(type.getDeclaredFields()).stream()
                                .anyMatch(field -> !Modifier.isStatic(field.getModifiers()))
                        || hasFields(type.getSuperclass()));
    }
}
