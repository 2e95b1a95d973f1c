package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The content of a state machine's fields at one moment. It only explains a failure and never
 * causes one, because a correct state machine may have caches and counters that differ.
 */
final class Fields {
    private static final int SHOWN_MAX = 3;

    private final Map<String, String> contents = new LinkedHashMap<>();
    private final boolean durable;

    private Fields(Object machine, Predicate<Field> selected) {
        durable = machine instanceof DurableStateMachine;
        for (Field field : Content.readableFields(machine.getClass())) {
            if (selected.test(field)) {
                contents.putIfAbsent(field.getName(), Content.of(Content.read(field, machine)));
            }
        }
    }

    /** Leaves out the fields of a durable state machine, which are paths and handles. */
    static Fields ofInstance(Object machine) {
        return new Fields(
                machine,
                field ->
                        !Modifier.isStatic(field.getModifiers())
                                && !(machine instanceof DurableStateMachine));
    }

    /** Leaves out constants of other types than containers and counters, such as loggers. */
    static Fields ofClass(Object machine) {
        return new Fields(
                machine,
                field ->
                        Modifier.isStatic(field.getModifiers())
                                && (!Modifier.isFinal(field.getModifiers())
                                        || isContainer(field.getType())));
    }

    private static boolean isContainer(Class<?> type) {
        return type.isArray()
                || Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || Number.class.isAssignableFrom(type);
    }

    /** Returns the names of the fields whose content is different in {@code other}. */
    List<String> differing(Fields other) {
        return contents.keySet().stream()
                .filter(name -> !content(name).equals(other.content(name)))
                .toList();
    }

    boolean showEqualState(Fields other) {
        return !durable && differing(other).isEmpty();
    }

    /** Returns a line for each of the first fields that differ, or an empty string. */
    String contrast(Fields other) {
        return differing(other).stream()
                .limit(SHOWN_MAX)
                .map(name ->
                        "The field %s is %s in the first and %s in the second."
                                .formatted(
                                        name,
                                        Printable.contrast(content(name), other.content(name)),
                                        Printable.contrast(other.content(name), content(name))))
                .collect(Collectors.joining("\n"));
    }

    private String content(String name) {
        return contents.getOrDefault(name, "absent");
    }
}
