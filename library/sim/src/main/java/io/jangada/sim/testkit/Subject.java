package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.StateMachine;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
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
    private final Function<Path, ? extends @Nullable StateMachine<?>> factory;

    /** Holds a directory for each instance; null unless the state machine is durable. */
    private final @Nullable Path directory;

    private final ArrayDeque<Storage> storages = new ArrayDeque<>();
    private final ArrayDeque<Object> recent = new ArrayDeque<>();
    private String name = "StateMachine";

    Subject(
            Function<Path, ? extends @Nullable StateMachine<?>> factory,
            @Nullable Path directory,
            List<Invariant> invariants,
            Function<Object, @Nullable Object> view) {
        this.factory = factory;
        this.directory = directory;
        this.invariants = invariants;
        this.view = view;
    }

    /** Returns the name of the state machine's class, once an instance exists. */
    String name() {
        return name;
    }

    boolean isDurable() {
        return directory != null;
    }

    /** Returns an instance in its initial state, which is open if it is durable. */
    Instance newInstance() {
        if (!isDurable()) {
            return create(Path.of(""));
        }
        Storage storage = newStorage(Storage.Remains.NONE);
        storage.open();
        return storage.instance;
    }

    Storage newStorage(Storage.Remains remains) {
        Storage storage = new Storage(Objects.requireNonNull(directory), remains, this::create);
        storage.instance.storage = storage;
        storages.push(storage);
        return storage;
    }

    /** Runs {@code code}, and then closes the durable instances that it has created. */
    <T extends @Nullable Object> T closingInstances(Supplier<T> code) {
        int before = storages.size();
        try {
            return code.get();
        } finally {
            while (storages.size() > before) {
                storages.pop().close();
            }
        }
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Results only go to their own codec.
    private Instance create(Path files) {
        StateMachine<?> machine =
                Instance.guard(
                        Problem.TEST_THROWS, "factory", () -> "It", () -> factory.apply(files));
        if (machine == null) {
            throw new Defect(Problem.BAD_TEST, "factory", "It returned null.");
        }
        name = nameOf(machine.getClass());
        if (machine instanceof DurableStateMachine && !isDurable()) {
            throw new Defect(Problem.DURABLE_MACHINE, name, "Simulation.of was given none.");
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
